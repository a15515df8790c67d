package main

import (
	"bytes"
	"crypto/sha256"
	"debug/buildinfo"
	"debug/elf"
	"debug/gosym"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
)

type request struct {
	added   string // the files that are added to the standard library
	program string
	cache   string // shared by all programs
	work    string // the new program goes to its folder bin
	probes  probes
}

// A goCommand runs `go` as the user did when they built the program.
type goCommand struct {
	folder    string
	variables []string
	flags     []string
	ldflags   string
	packages  []string
}

// A listedPackage has the fields of `go list -json` that are needed here.
type listedPackage struct {
	ImportPath, Dir                       string
	Standard                              bool
	GoFiles, CgoFiles, SFiles, EmbedFiles []string
	Module                                *struct {
		Dir     string
		Main    bool
		Version string
	}
}

func (command goCommand) run(arguments ...string) ([]byte, error) {
	var complaint bytes.Buffer
	process := exec.Command("go", arguments...)
	process.Dir, process.Stderr = command.folder, &complaint
	process.Env = append(process.Environ(), command.variables...)
	output, err := process.Output()
	if err != nil {
		words := strings.Join(strings.Fields(complaint.String()), " ")
		return nil, fmt.Errorf("go %s failed: %.300s", arguments[0], words)
	}
	return output, nil
}

func isVariable(settingKey string) bool {
	return strings.HasPrefix(settingKey, "GO") || strings.HasPrefix(settingKey, "CGO_")
}

// commandOf repeats the recorded settings, apart from those that would keep the C library out.
func commandOf(program string, info *debug.BuildInfo) goCommand {
	command := goCommand{packages: []string{info.Path}, ldflags: linkerFlags(program, info)}
	tags := []string{"netcgo"} // host names go to the C library, and so to the shim
	for _, setting := range info.Settings {
		switch {
		case setting.Key == "-tags":
			tags = append(tags, strings.Split(setting.Value, ",")...)
		case setting.Key == "-gcflags" && strings.Contains(setting.Value, "-N"):
			// Without optimisation, the changed runtime exceeds the linker's limit on stack frames.
		case slices.Contains([]string{"-gcflags", "-asmflags", "-race"}, setting.Key):
			command.flags = append(command.flags, setting.Key+"="+setting.Value)
		case isVariable(setting.Key):
			command.variables = append(command.variables, setting.Key+"="+setting.Value)
		}
	}
	tags = slices.DeleteFunc(tags, func(tag string) bool { return tag == "netgo" })
	command.flags = append(command.flags, "-buildvcs=false", "-trimpath=false", "-tags="+strings.Join(tags, ","))
	command.variables = append(command.variables, "CGO_ENABLED=1", "GOPROXY=off")
	return command
}

// mainFiles returns the sources of package main as the program names them. They are absolute unless it
// was built with -trimpath.
func mainFiles(program string) (files []string) {
	file, err := elf.Open(program)
	if err != nil {
		return nil
	}
	defer file.Close()
	section, text := file.Section(".gopclntab"), file.Section(".text")
	if section == nil || text == nil {
		return nil
	}
	data, _ := section.Data()
	table, err := gosym.NewTable(nil, gosym.NewLineTable(data, text.Addr))
	if err != nil || table.LookupFunc("main.main") == nil {
		return nil
	}
	first, _, _ := table.PCToLine(table.LookupFunc("main.main").Entry)
	for name := range table.Files {
		if filepath.Dir(name) == filepath.Dir(first) && strings.HasSuffix(name, ".go") {
			files = append(files, name)
		}
	}
	slices.Sort(files)
	return files
}

// findSource looks where the program was built, where it lies, and in the working directory.
func (command *goCommand) findSource(program string) error {
	folders := []string{filepath.Dir(program), "."}
	files := mainFiles(program)
	if len(files) > 0 && filepath.IsAbs(files[0]) {
		folders = slices.Insert(folders, 0, filepath.Dir(files[0]))
	}
	name := command.packages[0]
	if name == "command-line-arguments" { // as in `go build main.go`
		command.packages = files
	}
	for _, command.folder = range folders {
		arguments := append(append([]string{"list", "-find"}, command.flags...), command.packages...)
		if _, err := command.run(arguments...); err == nil && len(command.packages) > 0 {
			return nil
		}
	}
	return fmt.Errorf("the source of its package %s is neither where it was built nor in the working directory", name)
}

// chooseToolchain finds the release that built the program. An overlay cannot replace a file in the
// module cache, where Go keeps the toolchains that it downloads, so the root is reached through a link.
func (command *goCommand) chooseToolchain(info *debug.BuildInfo, cache string) (string, error) {
	output, err := command.run("env", "-json", "GOVERSION", "GOROOT", "CC")
	var settings struct{ GOVERSION, GOROOT, CC string }
	if err = errors.Join(err, json.Unmarshal(output, &settings)); err != nil {
		return "", err
	}
	if built, _, _ := strings.Cut(info.GoVersion, " "); !strings.HasPrefix(settings.GOVERSION+" ", built+" ") {
		return "", fmt.Errorf("it was built with %s, but the command go is %s", built, settings.GOVERSION)
	}
	compiler, _, _ := strings.Cut(settings.CC, " ")
	if _, err := exec.LookPath(compiler); err != nil {
		return "", fmt.Errorf("the C compiler %s is not installed", compiler)
	}
	root := filepath.Join(cache, fmt.Sprintf("root-%.6x", sha256.Sum256([]byte(settings.GOROOT))))
	if err := os.Symlink(settings.GOROOT, root); err != nil && !os.IsExist(err) {
		return "", err
	}
	command.variables = append(command.variables, "GOROOT="+root, "GOTOOLCHAIN=local")
	return root, os.Setenv("PATH", filepath.Join(settings.GOROOT, "bin")+":"+os.Getenv("PATH"))
}

// list returns the program's packages, of which main is the last, and those that the overlay needs.
func (command goCommand) list() ([]listedPackage, error) {
	arguments := append([]string{"list", "-deps", "-json=ImportPath,Dir,Standard,GoFiles,CgoFiles,SFiles,EmbedFiles,Module"}, command.flags...)
	output, err := command.run(append(arguments, command.packages...)...)
	var packages []listedPackage
	for decoder := json.NewDecoder(bytes.NewReader(output)); err == nil && decoder.More(); {
		packages = append(packages, listedPackage{})
		err = decoder.Decode(&packages[len(packages)-1])
	}
	return packages, err
}

// withoutOptimisation returns the flags that keep the variables of the program's own packages for a debugger.
func withoutOptimisation(packages []listedPackage) []string {
	flags := []string{"-gcflags=-N -l"}
	for _, each := range packages {
		if each.Module != nil && each.Module.Main {
			flags = append(flags, "-gcflags="+each.ImportPath+"=-N -l")
		}
	}
	return flags
}

func build(wanted request) error {
	info, err := buildinfo.ReadFile(wanted.program)
	if err != nil {
		return errors.New("it has no build information")
	}
	if strings.HasPrefix(info.Path, "cmd/") {
		return errors.New("go run starts the program itself; check the result of go build instead")
	}
	command := commandOf(wanted.program, info)
	if err := command.findSource(wanted.program); err != nil {
		return err
	}
	root, err := command.chooseToolchain(info, wanted.cache)
	if err != nil {
		return err
	}
	if err := proveSource(wanted.program, info, command, wanted.work); err != nil {
		return err
	}
	packages, err := command.list()
	if err != nil {
		return err
	}
	changes := overlay{}
	own := ownFolder(packages)
	if err := errors.Join(changes.editLibrary(packages, info.GoVersion),
		changes.addToLibrary(wanted.added, filepath.Join(root, "src")),
		changes.instrument(packages, own, filepath.Join(wanted.work, "lines"), wanted.probes)); err != nil {
		return err
	}
	sources := filepath.Join(wanted.work, "overlay")
	defer os.RemoveAll(sources)
	file, err := changes.write(sources)
	if err != nil {
		return err
	}
	symbols := "-w"
	if wanted.probes == stopProbes {
		symbols = "-w=false -s=false -compressdwarf=false"
		command.flags = append(command.flags, withoutOptimisation(packages)...)
	}
	// The system's linker starts the program through the C library, which loads the shim. Without
	// a build id, sinkproof takes it for an ordinary program.
	ldflags := fmt.Sprintf("-ldflags=%s -linkmode=external -extldflags= -buildid= %s -X 'os.sinkproofProgram=%s' -X 'runtime/debug.sinkproofOwn=%s/'",
		command.ldflags, symbols, wanted.program, own)
	result := filepath.Join(wanted.work, "bin", filepath.Base(wanted.program))
	arguments := append([]string{"build", "-o", result, "-overlay", file, ldflags}, command.flags...)
	fmt.Fprintf(os.Stderr, "sinkproof: building %s for virtual time, once\n", filepath.Base(wanted.program))
	_, err = command.run(append(arguments, command.packages...)...)
	return err
}
