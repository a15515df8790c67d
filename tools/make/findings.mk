# The README's table of known bugs.

.PHONY: known-bugs-table
known-bugs-table: build/sinkproof ## write the README's table of bugs from known_bugs.def
	{ sed '/^<!-- known bugs: begin/q' README.md && build/sinkproof list known-bugs && \
	    sed -n '/^<!-- known bugs: end/,$$p' README.md; } >build/README.md
	grep -q '^<!-- known bugs: end' build/README.md && cp build/README.md README.md
