package syscall

// The runtime has these two.
func sinkproofCall(request, a1, a2, a3, a4, a5, a6 uintptr) int
func sinkproofNeedsRealTime()

// sinkproofRoutes tells whether sinkproof's shim routes, guards or fails a system call.
//
//go:nosplit
func sinkproofRoutes(trap uintptr) bool {
	switch trap {
	case SYS_SOCKET, SYS_BIND, SYS_CONNECT, SYS_ACCEPT4, SYS_SENDTO, SYS_SENDMSG, SYS_OPENAT, SYS_CLOSE:
		return true
	}
	return false
}

//go:nosplit
func sinkproofSyscall(trap, a1, a2, a3, a4, a5, a6 uintptr) (uintptr, uintptr, Errno) {
	result := sinkproofCall(trap, a1, a2, a3, a4, a5, a6)
	if result < 0 {
		return ^uintptr(0), 0, Errno(-result)
	}
	return uintptr(result), 0, 0
}
