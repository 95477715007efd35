// SPDX-License-Identifier: Apache-2.0

package setup

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"
	"k8s.io/apimachinery/pkg/util/validation"
)

// leaveBehind says what a service that stays in Docker loses, and what the servers lose with it.
func (r *composeReader) leaveBehind(other types.ServiceConfig) {
	r.Notef("The service %s stays in Docker. That service and the game can no longer reach each other by their service names.", other.Name)
	for _, server := range r.Servers {
		game := r.project.Services[server.Name]
		r.addDependency(game, other)
		if names := variablesNaming(other, game); len(names) > 0 {
			r.After.Addf("%s: put the new address of %s into %s.", other.Name, game.Name, strings.Join(names, ", "))
		}
		if _, depends := other.DependsOn[game.Name]; depends {
			r.After.Addf("%s: remove %s from its depends_on, or docker compose up starts the old server again.", other.Name, game.Name)
		}
		switch {
		case !sharesFiles(other, game):
		case MentionsBackup(other.Name, other.Image):
			r.Losef(EndsBackups, "the service %s would continue to back up the old files of %s; set spec.backup to back up the new server", other.Name, game.Name)
		default:
			r.Notef("%s: this service still uses the old files of %s, which the new server does not read. To change the new files, make the service a sidecar, or use kubectl spawnery files.", other.Name, game.Name)
		}
	}
}

var databaseImage = imageNamed(`mysql|mariadb|postgres|redis|valkey|mongo`)

// addDependency also counts each database, because plugins name theirs in files that convert does not read.
func (r *composeReader) addDependency(game, other types.ServiceConfig) {
	names := variablesNaming(game, other)
	dependency, depends := game.DependsOn[other.Name]
	if dependency.Condition == types.ServiceConditionCompletedSuccessfully {
		r.Notef("%s no longer runs before each start of %s. If the game needs that step, add the step's container to spec.initContainers.", other.Name, game.Name)
		return
	}
	if len(names) == 0 && !depends && !databaseImage.MatchString(other.Image) {
		return
	}
	if len(names) > 0 {
		r.Notef("%s: the address of %s is in %s.", game.Name, other.Name, strings.Join(names, ", "))
	}
	r.Before.Addf(`Publish the port of %s on the Docker host with the same port number, as in ports: ["ADDRESS:PORT:PORT"], and start that service again. `+
		"Choose an address of the host that only you and the cluster can reach.", other.Name)
	for _, name := range addressesOf(other) {
		if len(validation.IsDNS1035Label(name)) == 0 {
			r.Dependencies = append(r.Dependencies, name)
		} else if name != "" {
			r.Before.Addf("%s is not a valid Service name. Where the manifest or the game's files use that name, replace it with the address that the Docker host publishes for the service.", name)
		}
	}
}

var hostName = regexp.MustCompile(`[\w.-]+`)

// variablesNaming returns the variables of a service that hold an address of the target.
func variablesNaming(service, target types.ServiceConfig) []string {
	variables, addresses := service.Environment.ToMapping(), addressesOf(target)
	return slices.DeleteFunc(slices.Sorted(maps.Keys(variables)), func(name string) bool {
		return IsSecretName(name) || !slices.ContainsFunc(hostName.FindAllString(variables[name], -1), func(word string) bool { return slices.Contains(addresses, word) })
	})
}

func sharesFiles(other, game types.ServiceConfig) bool {
	for _, theirs := range other.Volumes {
		for _, ours := range game.Volumes {
			if isFolder(ours) && ours.Source != "" && theirs.Source != "" && overlaps(ours.Source, theirs.Source) {
				return true
			}
		}
	}
	return slices.ContainsFunc(other.VolumesFrom, func(from string) bool { return slices.Contains(strings.Split(from, ":"), game.Name) })
}

// overlaps reports whether one path is the other, or lies below it.
func overlaps(a, b string) bool {
	return strings.HasPrefix(a+"/", b+"/") || strings.HasPrefix(b+"/", a+"/")
}
