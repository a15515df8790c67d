package os

// The linker sets this to the user's own build. A program may look for files beside it.
var sinkproofProgram string

func init() {
	Args[0] = sinkproofProgram
}
