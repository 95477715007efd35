// SPDX-License-Identifier: Apache-2.0

package steps

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/translate"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
	"github.com/spawnery/spawnery-operator/internal/gameconfig"
)

// addChecks adds what must hold before anything changes. prepare makes the dry run possible.
func (w writer) addChecks(l *List, prepare ...string) {
	l.add("Check the online mode while the old server runs; wake the server if it is asleep. The manifest assumes that online-mode is true. If it is not, set ONLINE_MODE to false in the input and run convert again, or players get different UUIDs.",
		each(w.Worlds, w.checkOnlineMode)...)
	l.add("Lock the image in "+manifestFile+" to the Java version of the running server. Otherwise the cluster would pull the newest Java, which can break mods. "+
		"If this step fails, run convert again with --image and a tag such as java21.", each(w.Worlds, w.pinJava)...)
	l.add("Check that envFrom does not set the heap size or a variable that Spawnery reserves. "+
		"If this command prints a variable's name, add the ConfigMap or Secret with that variable to the input and run convert again.",
		each(w.Worlds, w.checkUnreadSources)...)
	l.add("Check that copying the world would not overwrite another world. If this command prints a claim, that claim contains the world from an earlier migration. Delete the claim only if the old server also has a copy of that world.",
		each(w.copiedWorlds(), w.checkNotReturned)...)
	for _, task := range w.Before {
		l.ask(w.byHand(task))
	}
	text := "Check that the cluster accepts the manifest. The manifest must be in " + manifestFile + ", with any edits that you have made."
	if w.Options.Network == "" {
		text += " If this step prints the name of another Network, run convert again with --network to join that Network."
		prepare = append(prepare, mustNotPrint(w.kubectl("get", "networks."+v1alpha1.GroupName, "-o", "name"), "-v", "/"+w.Worlds[0].Group.Spec.NetworkRef.Name+"$"))
	}
	l.add(text, append(prepare, w.anywhere("apply", "--dry-run=server", "-f", manifestFile))...)
}

// checkOnlineMode saves the answer, because the old server no longer runs when the steps are repeated.
func (w writer) checkOnlineMode(world translate.World) []string {
	if !world.AssumesOnline {
		return nil
	}
	file := world.Group.Name + ".online-mode"
	return []string{
		fmt.Sprintf("[ -s %s ] || %s > %[1]s", file, w.inOldGame(world.Old, "grep", "^online-mode=", setup.DataDir+"/server.properties")),
		"grep -i =true " + file,
	}
}

// pinJava asks as the image's own scripts do (itzg/docker-minecraft-server f61f721, scripts/start-configuration),
// and saves the answer like checkOnlineMode. It keeps an image that the owner has edited.
func (w writer) pinJava(world translate.World) []string {
	if world.JavaImage == "" {
		return nil
	}
	file := world.Group.Name + ".java-release"
	read := "grep -sEx '[0-9]+' " + file
	edit := fmt.Sprintf(`/^  name: "?%s"?$/,/^  image:/s,^(  image: )"?%s"?$,\1%s`, world.Group.Name, regexp.QuoteMeta(world.Group.Spec.Image), world.JavaImage)
	return []string{
		read + " || " + w.inOldGame(world.Old, "mc-image-helper", "java-release") + " > " + file,
		"java=$(" + read + ") && sed -E -i.bak " + terminal.Shell(edit) + `"$java," ` + manifestFile,
	}
}

func reservedNames(keys []gameconfig.ReservedKey) []string {
	return each(keys, func(key gameconfig.ReservedKey) []string { return []string{key.Name} })
}

func reservedPattern(keys []gameconfig.ReservedKey) string {
	return strings.ReplaceAll(strings.Join(reservedNames(keys), "|"), "*", ".*")
}

func (w writer) checkUnreadSources(world translate.World) []string {
	names := "(INIT_|MAX_)?MEMORY|" + reservedPattern(gameconfig.ReservedVariables())
	return each(world.Unread, func(source string) []string {
		keys := w.kubectl("get", source, "--ignore-not-found", "-o", `go-template={{range $key, $_ := .data}}{{println $key}}{{end}}`)
		return []string{mustNotPrint(keys, "-Ex", names)}
	})
}

func (w writer) addNewObjects(l *List) {
	l.add("Put the passwords into Secrets.", each(w.Worlds, w.createSecrets)...)
	l.add("Create the new claims. If an earlier attempt has left a copy of the world that no server has used, this step deletes that copy.",
		append(each(w.copiedWorlds(), w.discardCopy), each(w.Worlds, w.createClaims)...)...)
}

func (w writer) createClaims(world translate.World) []string {
	return each(world.NewClaims, func(claim translate.NewClaim) []string {
		object := map[string]any{
			"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": map[string]string{"name": claim.Name},
			"spec": corev1.PersistentVolumeClaimSpec{
				AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}, StorageClassName: world.Group.Spec.Storage.StorageClassName,
				Resources: corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: claim.Size}},
			},
		}
		ref := setup.Ref{Kind: setup.Claim, Name: claim.Name}
		return []string{w.unlessCreated(ref, terminal.Shell("printf", "%s", setup.ToJSON(object))+" | "+w.kubectl("create", asCreator, "-f", "-"))}
	})
}

// createSecrets creates no Secret if a value cannot be read. It updates one that an earlier run has
// made, unless its password is random.
func (w writer) createSecrets(world translate.World) []string {
	return each(world.NewSecrets, func(secret translate.NewSecret) []string {
		create := w.kubectl("create", "secret", "generic", secret.Name, asCreator)
		if key := secret.Keys[0]; key.Container == "" && key.File.Target == "" {
			return []string{w.unlessCreated(setup.Ref{Kind: setup.Secret, Name: secret.Name},
				create+" --from-literal="+key.Name+`="$(od -An -N16 -tx1 /dev/urandom | tr -d ' \n')"`)}
		}
		var reads, literals []string
		for i, key := range secret.Keys {
			reads = append(reads, fmt.Sprintf("v%d=$(%s) &&", i+1, w.printValue(world.Old, key)))
			literals = append(literals, fmt.Sprintf(`%s"$v%d"`, terminal.Shell("--from-literal="+key.Name+"="), i+1))
		}
		apply := "--dry-run=client -o json | " + w.kubectl("apply", "--server-side", asCreator, "-f", "-")
		return []string{strings.Join(slices.Concat(reads, []string{w.kubectl("create", "secret", "generic", secret.Name)}, literals, []string{apply}), " ")}
	})
}

// printValue returns a command that prints a password of the old setup.
func (w writer) printValue(old *setup.Server, key translate.SecretKey) string {
	switch {
	case key.File.Path != "":
		return terminal.Shell("cat", key.File.Path)
	case key.File.Target != "":
		return w.compose("run", "--rm", "--no-deps", "-T", "--entrypoint", "cat", old.Name, key.File.Target)
	case w.Compose != "":
		return w.compose("run", "--rm", "--no-deps", "-T", "--entrypoint", "printenv", key.Container, key.Variable.Name)
	case key.Variable.ValueFrom != nil:
		ref, name := translate.KeyOf(key.Variable.ValueFrom)
		decode := map[string]string{setup.Secret: " | base64decode"}[ref.Kind]
		return w.kubectl("get", ref.String(), "-o", fmt.Sprintf("go-template={{index .data %q%s}}", name, decode))
	}
	list := "containers"
	if slices.ContainsFunc(old.Pod.InitContainers, func(c corev1.Container) bool { return c.Name == key.Container }) {
		list = "initContainers"
	}
	command := w.kubectl("get", old.Ref().String(), "-o",
		fmt.Sprintf(`jsonpath={.spec.template.spec.%s[?(@.name==%q)].env[?(@.name==%q)].value}`, list, key.Container, key.Variable.Name))
	if strings.Contains(key.Variable.Value, "$$") {
		// Kubernetes reads $$ as $ in a value, but not in a Secret.
		command += ` | sed 's/\$\$/$/g'`
	}
	return command
}
