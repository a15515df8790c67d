#include "sim/hosted/engines/java_flags.h"

const char *const java_flags[] = {
    /* One collector thread, an early start of the quick compiler, and huge pages where the kernel
     * has them, suit many short runs. */
    "-XX:+UseSerialGC",
    "-XX:TieredStopAtLevel=1",
    "-XX:CompileThresholdScaling=0.3",
    "-XX:+UseTransparentHugePages",
    "-Xlog:pagesize=off",
    "-XX:-UsePerfData",
    "-Xshare:auto",
    "-Xmn128m",

    /* With only the quick compiler, the code cache would have 48 MiB. Flink's planner and a client
     * library fill that, and their methods are then discarded and compiled again and again. Loading
     * their classes would also cause several full collections. */
    "-XX:ReservedCodeCacheSize=232m",
    "-XX:MetaspaceSize=128m",

    /* Nothing may depend on the machine, its locale, or what has been compiled. */
    "-XX:ActiveProcessorCount=2",
    "-XX:-OmitStackTraceInFastThrow",
    "-Dfile.encoding=UTF-8",

    /* Otherwise compiler threads come and go with the machine's load, and can hide a slow leak in the
     * count of threads. */
    "-XX:-UseDynamicNumberOfCompilerThreads",

    /* The shim puts a thread to sleep that busy-waits on the clock. Inside a native call, unlike
     * inside an intrinsic, it does not hold up a garbage collection. */
    "-XX:+UnlockDiagnosticVMOptions",
    "-XX:DisableIntrinsic=_nanoTime,_currentTimeMillis",
    "--enable-native-access=ALL-UNNAMED",

    /* env.java.opts.all in flink-dist/src/main/resources/config.yaml of Apache Flink. */
    "--add-exports=java.base/sun.net.util=ALL-UNNAMED",
    "--add-exports=java.rmi/sun.rmi.registry=ALL-UNNAMED",
    "--add-exports=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED",
    "--add-exports=jdk.compiler/com.sun.tools.javac.file=ALL-UNNAMED",
    "--add-exports=jdk.compiler/com.sun.tools.javac.parser=ALL-UNNAMED",
    "--add-exports=jdk.compiler/com.sun.tools.javac.tree=ALL-UNNAMED",
    "--add-exports=jdk.compiler/com.sun.tools.javac.util=ALL-UNNAMED",
    "--add-exports=java.security.jgss/sun.security.krb5=ALL-UNNAMED",
    "--add-opens=java.base/java.lang=ALL-UNNAMED",
    "--add-opens=java.base/java.net=ALL-UNNAMED",
    "--add-opens=java.base/java.io=ALL-UNNAMED",
    "--add-opens=java.base/java.nio=ALL-UNNAMED",
    "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
    "--add-opens=java.base/java.lang.reflect=ALL-UNNAMED",
    "--add-opens=java.base/java.text=ALL-UNNAMED",
    "--add-opens=java.base/java.time=ALL-UNNAMED",
    "--add-opens=java.base/java.util=ALL-UNNAMED",
    "--add-opens=java.base/java.util.concurrent=ALL-UNNAMED",
    "--add-opens=java.base/java.util.concurrent.atomic=ALL-UNNAMED",
    "--add-opens=java.base/java.util.concurrent.locks=ALL-UNNAMED",
};

const size_t java_flag_count = sizeof(java_flags) / sizeof(java_flags[0]);
