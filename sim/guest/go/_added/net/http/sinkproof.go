package http

import "runtime/debug"

func sinkproofRequest(request *Request) {
	if request.URL != nil {
		debug.SinkproofCall("/" + request.URL.EscapedPath()[min(1, len(request.URL.Path)):])
	}
}

// A response acknowledges a push.
func sinkproofResponse() {
	debug.SinkproofCall("release")
}
