// Command rebuild builds a Go worker again so that it runs under sinkproof's shim, in virtual time.
//
//	rebuild [-probes none|lines|stops] FOLDER PROGRAM
//
// FOLDER holds the files that are added to the standard library. The command prints "built" and the path
// of the new program, or else why there can be none. It downloads nothing, and writes only to the user's
// cache folder.
package main

import (
	"crypto/sha256"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"
)

// A check that began with an older build of the same program may still be running.
const keepOldBuilds = 24 * time.Hour

// digest identifies the content of files and of all files below folders.
func digest(paths ...string) (string, error) {
	hash := sha256.New()
	for _, path := range paths {
		err := filepath.WalkDir(path, func(file string, entry fs.DirEntry, err error) error {
			if err != nil || entry.IsDir() {
				return err
			}
			content, err := os.ReadFile(file)
			hash.Write(content)
			return err
		})
		if err != nil {
			return "", err
		}
	}
	return fmt.Sprintf("%.12x", hash.Sum(nil)), nil
}

func removeOldBuilds(folder string) {
	entries, _ := os.ReadDir(folder)
	for _, entry := range entries {
		if info, err := entry.Info(); err == nil && time.Since(info.ModTime()) > keepOldBuilds {
			os.RemoveAll(filepath.Join(folder, entry.Name()))
		}
	}
}

// cached returns the new program, and builds it unless an earlier check has.
func cached(added, program string, wanted probes) (string, error) {
	program, _ = filepath.Abs(program)
	self, selfErr := os.Executable()
	cache, cacheErr := os.UserCacheDir()
	key, err := digest(self, added, program)
	if err = errors.Join(selfErr, cacheErr, err); err != nil {
		return "", err
	}
	cache = filepath.Join(cache, "sinkproof", "go")
	builds := filepath.Join(cache, fmt.Sprintf("%.12x", sha256.Sum256([]byte(program))))
	folder := filepath.Join(builds, fmt.Sprintf("%s-%s", key, wanted))
	result := filepath.Join(folder, "bin", filepath.Base(program))
	if _, err := os.Stat(result); err == nil {
		return result, nil
	}
	removeOldBuilds(builds)
	if err := os.MkdirAll(builds, 0o700); err != nil {
		return "", err
	}
	// Two checks may build at once, so the folder gets its name only when it is complete.
	work, err := os.MkdirTemp(builds, "work-")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(work)
	if err := build(request{added, program, cache, work, wanted}); err != nil {
		return "", err
	}
	if err := os.Rename(work, folder); err != nil && !errors.Is(err, fs.ErrExist) {
		return "", err
	}
	return result, nil
}

func main() {
	if buildInfo, isTool := os.LookupEnv(buildInfoVariable); isTool {
		if err := runTool(buildInfo, os.Args[1:]); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		return
	}
	wanted := flag.String("probes", "none", "what to insert before each statement")
	flag.Parse()
	result, err := cached(flag.Arg(0), flag.Arg(1), probes(*wanted))
	if err != nil {
		fmt.Println(err)
	} else {
		fmt.Println("built", result)
	}
}
