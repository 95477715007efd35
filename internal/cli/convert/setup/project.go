// SPDX-License-Identifier: Apache-2.0

package setup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/dotenv"
	"github.com/compose-spec/compose-go/v2/loader"
	"github.com/compose-spec/compose-go/v2/template"
	"github.com/compose-spec/compose-go/v2/types"
	"github.com/sirupsen/logrus"
)

// shortestPassword keeps a value such as 1 from marking every text as secret.
const shortestPassword = 4

// projectLoader loads a Compose project as docker compose does.
type projectLoader struct {
	in        Input
	directory string
	files     []types.ConfigFile
	// command is docker compose with the flags that select the project.
	command   []string
	variables types.Mapping
	// blank holds the references that gave no text. The value is true if the variable is not set at all.
	blank     map[string]bool
	passwords []string
	// origins describes the last load.
	origins *origins
}

func newProjectLoader(in Input, documents []document) (*projectLoader, error) {
	// compose-go warns through the global logger, of things that do not matter here.
	logrus.SetOutput(io.Discard)
	directory, err := filepath.Abs(filepath.Dir(in.File))
	if err != nil {
		return nil, err
	}
	l := &projectLoader{in: in, directory: directory, command: []string{"docker", "compose"}, blank: map[string]bool{}}
	if err := l.addFiles(documents); err != nil {
		return nil, err
	}
	l.variables = types.NewMapping(in.Environment)
	path := cmp.Or(in.EnvFile, filepath.Join(filepath.Dir(in.File), ".env"))
	fromFile, err := readEnvFile(path, l.lookup)
	if err != nil && (in.EnvFile != "" || !errors.Is(err, fs.ErrNotExist)) {
		return nil, err
	}
	if l.variables.Merge(fromFile); in.EnvFile != "" {
		l.command = append(l.command, "--env-file", in.EnvFile)
	}
	return l, nil
}

var defaultFileName = regexp.MustCompile(`^(docker-)?compose\.ya?ml$`)

// addFiles also adds the override file that docker compose finds beside a file with a default name.
func (l *projectLoader) addFiles(documents []document) error {
	add := func(name string, documents []document) {
		for _, d := range documents {
			l.files = append(l.files, types.ConfigFile{Filename: name, Content: d.text})
		}
		if name != "-" {
			l.command = append(l.command, "-f", name)
		}
	}
	add(l.in.File, documents)
	if !defaultFileName.MatchString(filepath.Base(l.in.File)) {
		return nil
	}
	for _, name := range []string{"compose.override.yml", "compose.override.yaml", "docker-compose.override.yml", "docker-compose.override.yaml"} {
		path := filepath.Join(filepath.Dir(l.in.File), name)
		content, err := ReadFile(path)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		} else if err != nil {
			return err
		}
		if documents, err = split(content); err != nil {
			return fmt.Errorf("%s: %w", path, err)
		}
		add(path, documents)
		break
	}
	return nil
}

func (l *projectLoader) lookup(name string) (string, bool) {
	value, set := l.variables[name]
	if IsSecretName(name) && len(value) >= shortestPassword {
		l.passwords = append(l.passwords, value)
	}
	return value, set
}

var lineNumber = regexp.MustCompile(`^line \d+`)

func readEnvFile(path string, lookup dotenv.LookupFn) (map[string]string, error) {
	content, err := ReadFile(path)
	if err != nil {
		return nil, err
	}
	variables, err := dotenv.UnmarshalBytesWithLookup(content, lookup)
	if err != nil {
		return nil, malformedEnvFile(path, err.Error())
	}
	return variables, nil
}

// malformedEnvFile replaces the parser's message, which quotes the line and so may hold a password.
func malformedEnvFile(path, message string) error {
	return fmt.Errorf("%s: %s is not of the form NAME=VALUE, or has an unclosed quote or an invalid ${}", path, cmp.Or(lineNumber.FindString(message), "a line"))
}

// substitute records the variables that are not set, and keeps the text out of its errors.
func (l *projectLoader) substitute(text string, mapping template.Mapping) (string, error) {
	replace := func(reference string, mapping template.Mapping, config *template.Config) (string, error) {
		value, applied, err := template.DefaultReplacementAppliedFunc(reference, mapping, config)
		if name := strings.Trim(reference, "${}"); err == nil && value == "" && VariableName.MatchString(name) {
			l.blank[name] = !applied
		}
		return value, err
	}
	result, err := template.SubstituteWithOptions(text, mapping, template.WithReplacementFunction(replace))
	if _, invalid := errors.AsType[*template.InvalidTemplateError](err); invalid {
		return "", errors.New("the value has an invalid ${}; write $$ for a literal $")
	}
	return result, err
}

func (l *projectLoader) load(ctx context.Context) (*types.Project, error) {
	l.origins = newOrigins()
	details := types.ConfigDetails{WorkingDir: l.directory, ConfigFiles: l.files, Environment: maps.Clone(l.variables)}
	project, err := loader.LoadWithContext(ctx, details, func(o *loader.Options) {
		o.SetProjectName("old", true)
		o.Profiles = []string{"*"}
		o.SkipConsistencyCheck, o.SkipResolveEnvironment = true, true
		o.Interpolate.LookupValue, o.Interpolate.Substitute = l.lookup, l.origins.watch(l.substitute)
	})
	if err != nil {
		return nil, l.origins.redact(err)
	}
	for name, service := range project.Services {
		// The files of other services need not be at hand.
		if l.in.isServer(name, service.Image) || isCompanion(service.Image) {
			merged, err := l.environmentOf(service)
			if err != nil {
				return nil, err
			}
			l.origins.add(service, merged, l.variables)
			service.Environment = merged
			project.Services[name] = service
		}
	}
	return project, nil
}

func isCompanion(image string) bool {
	return routerImage.MatchString(image) || lazymcImage.MatchString(image) || backupImage.MatchString(image)
}

// environmentOf merges a service's env_file and environment. compose-go's own function would read
// files of any size, and quote their lines in errors.
func (l *projectLoader) environmentOf(service types.ServiceConfig) (types.MappingWithEquals, error) {
	own, merged := maps.Clone(service.Environment).Resolve(l.lookup), types.Mapping{}
	for _, file := range service.EnvFiles {
		variables, err := readEnvFile(file.Path, func(name string) (string, bool) {
			if value, set := l.lookup(name); set {
				return value, true
			}
			value, set := merged.Clone().Merge(own.ToMapping())[name]
			return value, set
		})
		if file.Format == "raw" && !errors.Is(err, fs.ErrNotExist) {
			variables, err = readRawEnvFile(file.Path)
		}
		if errors.Is(err, fs.ErrNotExist) && !bool(file.Required) {
			continue
		} else if err != nil {
			return nil, fmt.Errorf("service %s needs its env_file: %w", service.Name, err)
		}
		maps.Copy(merged, variables)
	}
	return merged.ToMappingWithEquals().OverrideBy(own), nil
}

func readRawEnvFile(path string) (map[string]string, error) {
	content, err := ReadFile(path)
	variables := ParseAssignments(string(content))
	maps.DeleteFunc(variables, func(name, _ string) bool { return strings.HasPrefix(name, "#") })
	return variables, err
}

// unset returns the variables that have neither a value nor a default.
func (l *projectLoader) unset() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(l.blank)), func(name string) bool { return !l.blank[name] })
}

// loadSettled fails if a world depends on a variable that is not set. To find that out, it loads
// the project again with a value for each such variable.
func (l *projectLoader) loadSettled(ctx context.Context) (*types.Project, error) {
	project, err := l.load(ctx)
	const remedy = "set them, or specify their file with --env-file"
	unset := l.unset()
	switch {
	case err != nil && len(l.blank) > 0:
		return nil, fmt.Errorf("%w; some variables have no value (%s): %s", err, strings.Join(slices.Sorted(maps.Keys(l.blank)), ", "), remedy)
	case err != nil || len(unset) == 0:
		return project, err
	}
	trial := *l
	trial.variables, trial.blank = l.variables.Clone(), map[string]bool{}
	for _, name := range unset {
		trial.variables[name] = "1"
	}
	other, err := trial.load(ctx)
	for _, name := range project.ServiceNames() {
		if service := project.Services[name]; l.in.isServer(name, service.Image) && (err != nil || worldOf(service) != worldOf(other.Services[name])) {
			return nil, fmt.Errorf("the world of service %s depends on variables that are not set (%s); %s", name, strings.Join(unset, ", "), remedy)
		}
	}
	return project, nil
}

// worldOf returns the settings that decide which world a service runs, and with which game.
func worldOf(service types.ServiceConfig) string {
	settings := []string{service.Image}
	for _, name := range []string{"LEVEL", "ONLINE_MODE", "TYPE", "VERSION"} {
		settings = append(settings, service.Environment.ToMapping()[name])
	}
	for _, volume := range service.Volumes {
		if strings.HasPrefix(volume.Target+"/", DataDir+"/") {
			settings = append(settings, volume.Source, volume.Target)
		}
	}
	return strings.Join(settings, "\n")
}

// shortPath returns a path below the working directory as a relative one.
func shortPath(path string) string {
	if directory, err := os.Getwd(); err == nil {
		if relative, err := filepath.Rel(directory, path); err == nil && filepath.IsLocal(relative) {
			return "./" + filepath.ToSlash(relative)
		}
	}
	return path
}
