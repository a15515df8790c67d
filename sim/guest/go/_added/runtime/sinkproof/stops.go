// Package sinkproof stops a worker for Delve. Only a build for `sinkproof debug` imports it. The other side is
// sinkproof's sim/process/debugger/attendant.h.
package sinkproof

import (
	"fmt"
	"os"
	"strings"
	"syscall"
	"unsafe"
)

const (
	setPtracer = 0x59616d61 // PR_SET_PTRACER, without which Yama lets only a parent attach
	anyPtracer = ^uintptr(0)
	pauseNanos = 20_000_000
)

var folder = os.Getenv("SINKPROOF_DEBUG")

// IsWatched guards each call of IsDue, so that a step in the debugger does not lead here.
var IsWatched = exists("/watch")

func exists(name string) bool {
	return folder != "" && syscall.Access(folder+name, syscall.F_OK) == nil
}

// readStatus avoids package os, whose files would start the runtime's poller.
func readStatus() string {
	var status [4096]byte
	file, _ := syscall.Open("/proc/thread-self/status", syscall.O_RDONLY, 0)
	defer syscall.Close(file)
	size, _ := syscall.Read(file, status[:])
	return string(status[:max(size, 0)])
}

// IsDue returns true once, when a debugger has attached. No other goroutine runs while it waits for that.
func IsDue(place string) bool {
	if syscall.Rename(folder+"/due", folder+"/held") != nil {
		return false
	}
	IsWatched = false
	syscall.RawSyscall(syscall.SYS_PRCTL, setPtracer, anyPtracer, 0)
	events, _ := syscall.Open(folder+"/events", syscall.O_WRONLY, 0)
	syscall.Write(events, fmt.Appendf(nil, "Sgo\t%s\t%d\x00", place, os.Getpid()))
	syscall.Close(events)
	for exists("/held") {
		if !strings.Contains(readStatus(), "TracerPid:\t0\n") {
			return true
		}
		pause := syscall.NsecToTimespec(pauseNanos)
		syscall.RawSyscall(syscall.SYS_NANOSLEEP, uintptr(unsafe.Pointer(&pause)), 0, 0)
	}
	return false
}
