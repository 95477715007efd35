// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// fakeSource has programs in the given versions. Its name is also the folder of its programs.
type fakeSource struct {
	name     string
	versions map[string]string
	// present means that the programs need no installation.
	present bool
	broken  bool
}

func (f fakeSource) source(installed *[]string) source {
	return source{f.name, func(_ context.Context, p program) []offer {
		text, found := f.versions[p.name]
		ready := offer{version: parseVersion(text), folder: f.name}
		switch {
		case !found:
			return nil
		case f.present:
			return []offer{ready}
		}
		return []offer{{version: ready.version, install: func(context.Context) (offer, error) {
			if f.broken {
				return offer{}, errors.New(f.name + " is unreachable")
			}
			*installed = append(*installed, p.name+" from "+f.name)
			return ready, nil
		}}}
	}}
}

const controllers = "kube-controller-manager"

func kubernetesIn(v string) map[string]string {
	return map[string]string{apiServer: v, controllers: v, "kubectl": v}
}

func machineWith(versions map[string]string) fakeSource {
	return fakeSource{name: "machine", versions: versions, present: true}
}

func TestChooseTakesAKubernetesWhosePartsMatch(t *testing.T) {
	conda, code := fakeSource{name: "conda", versions: kubernetesIn("1.34")}, fakeSource{name: "code", versions: kubernetesIn("1.37")}
	tests := map[string]struct {
		sources []fakeSource
		// want lists the sources of the API server, the controllers and kubectl.
		want string
	}{
		"the machine has everything":          {[]fakeSource{machineWith(kubernetesIn("1.33")), conda, code}, "machine machine machine"},
		"the machine's version is too old":    {[]fakeSource{machineWith(kubernetesIn("1.32")), conda, code}, "conda conda conda"},
		"kubectl may be one version newer":    {[]fakeSource{machineWith(map[string]string{"kubectl": "1.35"}), conda}, "conda conda machine"},
		"kubectl may not be two newer":        {[]fakeSource{machineWith(map[string]string{"kubectl": "1.36"}), conda}, "conda conda conda"},
		"controllers may be one older":        {[]fakeSource{machineWith(map[string]string{apiServer: "1.35"}), conda, code}, "machine conda conda"},
		"only missing parts are built":        {[]fakeSource{machineWith(map[string]string{apiServer: "1.37", "kubectl": "1.37"}), conda, code}, "machine code machine"},
		"no controllers match the API server": {[]fakeSource{machineWith(map[string]string{apiServer: "1.36"}), conda, code}, "conda conda conda"},
		"a source is unreachable":             {[]fakeSource{{name: "conda", versions: conda.versions, broken: true}, code}, "code code code"},
		"an earlier download comes first":     {[]fakeSource{code, {name: "conda", versions: conda.versions, present: true}}, "conda conda conda"},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			chosen, installed, err := chooseFrom(t, test.sources, "kubectl", controllers, apiServer)
			if err != nil {
				t.Fatal(err)
			}
			var folders []string
			for _, c := range chosen {
				folders = append(folders, c.folder)
			}
			if got := strings.Join(folders, " "); got != test.want {
				t.Errorf("chose %q, want %q", got, test.want)
			}
			for _, installation := range installed {
				if _, from, _ := strings.Cut(installation, " from "); !strings.Contains(test.want, from) {
					t.Errorf("installed %s, which is not used", installation)
				}
			}
		})
	}
}

func TestChooseNamesEveryMissingProgramAndItsRemedy(t *testing.T) {
	sources := []fakeSource{
		machineWith(map[string]string{"restic": "0.12", "mvn": ""}),
		{name: "debian", versions: map[string]string{"restic": "0.14"}, broken: true},
	}
	chosen, _, err := chooseFrom(t, sources, "restic", "helm", "mvn")
	if err == nil || len(chosen) != 1 {
		t.Fatalf("chose %d programs with the error %v, want mvn and an error", len(chosen), err)
	}
	want := `missing: restic (0.14 or newer); get it from https://restic.net, or put micromamba, mamba or conda into PATH
  - machine has version 0.12
  - debian is unreachable
missing: helm; get it from https://helm.sh/docs/intro/install, or put micromamba, mamba or conda into PATH`
	if diff := cmp.Diff(want, err.Error()); diff != "" {
		t.Error(diff)
	}
}

// chooseFrom also returns what was installed.
func chooseFrom(t *testing.T, fakes []fakeSource, names ...string) ([]choice, []string, error) {
	t.Helper()
	wanted, err := lookUp(names)
	if err != nil {
		t.Fatal(err)
	}
	var installed []string
	sources := make([]source, len(fakes))
	for i, fake := range fakes {
		sources[i] = fake.source(&installed)
	}
	chosen, err := choose(t.Context(), wanted, sources)
	return chosen, installed, err
}
