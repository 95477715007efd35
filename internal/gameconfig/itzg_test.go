// SPDX-License-Identifier: Apache-2.0

package gameconfig_test

import (
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/magiconair/properties"
	"sigs.k8s.io/yaml"

	"github.com/spawnery/spawnery-operator/internal/gameconfig"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/itzg"
)

// imageModel models what the image itzg/minecraft-server does after the prepare step.
type imageModel struct {
	Order      []string          `json:"order"`
	Properties map[string]string `json:"properties"`
	Defaults   map[string]string `json:"defaults"`
	Exported   map[string]string `json:"exported"`
}

func readItzg(t *testing.T) imageModel {
	t.Helper()
	content, err := os.ReadFile("testdata/itzg.yaml")
	if err != nil {
		t.Fatal(err)
	}
	var image imageModel
	if err := yaml.UnmarshalStrict(content, &image); err != nil {
		t.Fatal(err)
	}
	return image
}

// setProperties simulates the image's step that sets properties from variables.
func (i imageModel) setProperties(t *testing.T, file string, env map[string]string) map[string]string {
	t.Helper()
	parsed, err := properties.LoadString(file)
	if err != nil {
		t.Fatal(err)
	}
	result := parsed.Map()
	for property, variable := range i.Properties {
		if value, set := env[variable]; set {
			result[property] = value
			if strings.EqualFold(value, "true") || strings.EqualFold(value, "false") {
				result[property] = strings.ToLower(value)
			}
		}
	}
	return result
}

// heapFlags returns the JVM flags that the image derives from its three memory variables.
func (i imageModel) heapFlags(env map[string]string) string {
	memory, set := env["MEMORY"]
	if !set {
		memory = i.Defaults["MEMORY"]
	}
	var flags []string
	for _, bound := range []struct{ variable, absolute, relative string }{
		{"MAX_MEMORY", "-Xmx", "-XX:MaxRAMPercentage="}, {"INIT_MEMORY", "-Xms", "-XX:InitialRAMPercentage="},
	} {
		size, set := env[bound.variable]
		if !set {
			size = memory
		}
		if percent, relative := strings.CutSuffix(size, "%"); relative {
			flags = append(flags, bound.relative+percent)
		} else if size != "" {
			flags = append(flags, bound.absolute+size)
		}
	}
	return strings.Join(flags, " ")
}

func gameEnv(spec serverspec.Spec, container itzg.Container) map[string]string {
	env := map[string]string{}
	for _, variable := range gameconfig.Variables(spec, container) {
		env[variable.Name] = variable.Value
	}
	return env
}

func isReservedVariable(variable string) bool {
	return slices.ContainsFunc(gameconfig.ReservedVariables(), func(reserved gameconfig.ReservedKey) bool {
		prefix, wildcard := strings.CutSuffix(reserved.Name, "*")
		return variable == reserved.Name || wildcard && strings.HasPrefix(variable, prefix)
	})
}

func TestImageKeepsPreparedProperties(t *testing.T) {
	image := readItzg(t)
	for name, change := range map[string]func(*serverspec.Spec){
		"defaults":           func(*serverspec.Spec) {},
		"another port":       func(s *serverspec.Spec) { s.Port, s.MaxPlayers = 25585, 7 },
		"without forwarding": func(s *serverspec.Spec) { s.Forwarding = serverspec.ForwardingNone },
		"without management": func(s *serverspec.Spec) { s.ManagementDisabled = true },
	} {
		t.Run(name, func(t *testing.T) {
			spec := lobby()
			spec.AcceptEULA = true
			change(&spec)
			prepared := render(t, spec, t.TempDir())["server.properties"]
			want := image.setProperties(t, prepared, nil)
			if diff := cmp.Diff(want, image.setProperties(t, prepared, gameEnv(spec, itzg.Container{}))); diff != "" {
				t.Errorf("server.properties after the image's start (-prepared +got):\n%s", diff)
			}
		})
	}
}

func TestVariablesOfReservedPropertiesAreReserved(t *testing.T) {
	image := readItzg(t)
	reservedCount := 0
	for property, variable := range image.Properties {
		allowed := gameconfig.CheckProperties(map[string]string{property: "1"}) == nil
		if allowed == isReservedVariable(variable) {
			t.Errorf("property %s allowed = %t, but variable %s reserved = %t", property, allowed, variable, isReservedVariable(variable))
		}
		if !allowed {
			reservedCount++
		}
	}
	// The image has a variable for each property that prepare sets.
	for line := range strings.Lines(render(t, lobby(), t.TempDir())["server.properties"]) {
		property, _, _ := strings.Cut(line, "=")
		if image.Properties[property] == "" {
			t.Errorf("the fixture has no variable for %s", property)
		}
	}
	if reservedCount < 12 {
		t.Errorf("found %d reserved properties, want at least 12", reservedCount)
	}
}

func TestImageKnowsEveryPassedVariable(t *testing.T) {
	image := readItzg(t)
	spec := lobby()
	spec.AcceptEULA = true
	for variable, value := range gameEnv(spec, limitedContainer(nil)) {
		isProperty := slices.Contains(slices.Collect(maps.Values(image.Properties)), variable)
		if _, known := image.Defaults[variable]; !known && !isProperty {
			t.Errorf("the image documents no variable %s", variable)
		}
		if strings.Contains(value, secrets.Management) || strings.Contains(variable, "SECRET") {
			t.Errorf("%s contains a secret, which anyone who can read pods would see", variable)
		}
	}
}

func TestHeapFollowsLimitUnlessUserSetsIt(t *testing.T) {
	const byLimit = "-XX:MaxRAMPercentage=75 -XX:InitialRAMPercentage=50"
	// Each want value holds the JVM flags that the image's scripts add to the user's flags. The
	// values were recorded by running those scripts.
	tests := map[string]struct {
		env  map[string]string
		want string
	}{
		"no choice":                 {nil, byLimit},
		"other JVM options":         {map[string]string{"JVM_OPTS": "-Duser.timezone=UTC"}, byLimit},
		"other XX options":          {map[string]string{"JVM_XX_OPTS": "-XX:+UseZGC -XX:MaxMetaspaceSize=512m"}, byLimit},
		"a flag inside a property":  {map[string]string{"JVM_OPTS": "-Dchild.flags=-Xmx1G"}, byLimit},
		"MEMORY":                    {map[string]string{"MEMORY": "6G"}, "-Xmx6G -Xms6G"},
		"an empty MEMORY":           {map[string]string{"MEMORY": ""}, ""},
		"MAX_MEMORY":                {map[string]string{"MAX_MEMORY": "6G"}, "-Xmx6G -Xms1G"},
		"INIT_MEMORY":               {map[string]string{"INIT_MEMORY": "2G"}, "-XX:MaxRAMPercentage=75 -Xms2G"},
		"-Xmx":                      {map[string]string{"JVM_OPTS": "-Dx=y\n-Xmx512M"}, ""},
		"-Xms":                      {map[string]string{"JVM_OPTS": "-Xms2G"}, "-XX:MaxRAMPercentage=75"},
		"a percentage as a flag":    {map[string]string{"JVM_XX_OPTS": "-XX:MaxRAMPercentage=80"}, ""},
		"a flag that the JVM reads": {map[string]string{"JAVA_TOOL_OPTIONS": "-XX:MaxRAMPercentage=80"}, ""},
		"Aikar's flags":             {map[string]string{"USE_AIKAR_FLAGS": "true"}, "-Xmx6144M -Xms4096M"},
		"Aikar's and unknown flags": {map[string]string{"USE_AIKAR_FLAGS": "true", "JVM_OPTS": "$(FLAGS)"}, byLimit},
	}
	image := readItzg(t)
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			env := gameEnv(lobby(), limitedContainer(test.env))
			for variable, value := range test.env {
				if _, twice := env[variable]; twice {
					t.Errorf("%s is set by both the user and the operator", variable)
				}
				env[variable] = value
			}
			if got := image.heapFlags(env); got != test.want {
				t.Errorf("the image adds %q, want %q", got, test.want)
			}
		})
	}
}

func TestRCONPropertiesSurviveTheImage(t *testing.T) {
	image := readItzg(t)
	for property, value := range map[string]string{"enable-rcon": "false", "rcon.port": "25580", "rcon.password": "Chosen"} {
		spec := lobby()
		spec.Properties = map[string]string{property: value}
		env := maps.Clone(image.Exported)
		maps.Copy(env, gameEnv(spec, itzg.Container{}))
		if got := image.setProperties(t, render(t, spec, t.TempDir())["server.properties"], env)[property]; got != value {
			t.Errorf("%s = %q after the image's start, want %q", property, got, value)
		}
		variable := image.Properties[property]
		if _, twice := gameEnv(spec, limitedContainer(map[string]string{variable: "1"}))[variable]; twice {
			t.Errorf("%s is set by both the user and the operator", variable)
		}
	}
}

// The kubelet kills a pod at the end of its grace period. The image must give the game as much time
// as possible, but finish before then.
func TestImageStopsGameWithinGracePeriod(t *testing.T) {
	for grace, want := range map[int32]string{1: "1", 10: "1", 11: "1", 60: "50", 300: "290"} {
		spec := lobby()
		spec.GraceSeconds = grace
		if got := gameEnv(spec, itzg.Container{})["STOP_DURATION"]; got != want {
			t.Errorf("graceSeconds %d: STOP_DURATION = %s, want %s", grace, got, want)
		}
	}
}
