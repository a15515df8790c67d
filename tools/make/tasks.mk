# Operators on Flink's own tasks under `check`.
.PHONY: java-tasks-quick java-tasks
TEST_STEPS += java-tasks-quick
CHECK_STEPS += java-tasks

TASKS_BUILT := build/sinkproof shim build/java/tests.ok

java-tasks-quick: $(TASKS_BUILT) $(firstword $(JAVA_TEST_PATHS)) ## on Flink's own tasks, a correct pipeline holds and a wrong one fails
	tools/java-tasks quick $(firstword $(JAVA_TEST_PATHS))

java-tasks: $(TASKS_BUILT) $(JAVA_TEST_PATHS) ## all test operators for Flink's own tasks, on each version of Flink
	tools/java-tasks all $(JAVA_TEST_PATHS)
