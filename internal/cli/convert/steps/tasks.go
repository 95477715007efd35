// SPDX-License-Identifier: Apache-2.0

package steps

import (
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/translate"
	"github.com/spawnery/spawnery-operator/internal/gameconfig"
)

// alsoInGit completes a task in which the owner edits something that Flux or Argo CD may change back.
func (w Writer) alsoInGit(task string) string {
	if w.UsesGit() {
		return task + " If that configuration is stored in Git, make the change there."
	}
	return task
}

// TasksBefore returns what the owner must do before the move.
func (w Writer) TasksBefore() setup.Texts {
	var tasks setup.Texts
	for _, task := range w.Before {
		tasks.Addf("%s", w.alsoInGit(task))
	}
	if len(w.Dependencies) > 0 {
		tasks.Addf("Set OLD_HOST to a DNS name for the host address on which you published the services' ports. migrate points these names at that host: %s.", strings.Join(w.Dependencies, ", "))
	}
	if slices.ContainsFunc(w.Workloads(), func(old setup.Workload) bool { return old.Installer.InRelease && old.Installer.Tool == setup.NoTool }) {
		tasks.Addf(`Stop whatever deploys the Helm release, such as a CI pipeline, helmfile or Terraform. After the move, that tool is expected to fail with "already exists", ` +
			"which protects the world. Do not delete the release's Secrets to fix that error.")
	}
	for _, world := range w.Worlds {
		if world.IsCopied && w.Compose == nil {
			tasks.Addf("The world of %s is not on a claim, so it is archived while the game runs. Ask the players to leave, and run save-off and save-all flush in the game's console.", world.Old.Name)
		}
	}
	return tasks
}

// TasksAfter returns what the owner must do when the new server runs.
func (w Writer) TasksAfter() setup.Texts {
	var tasks setup.Texts
	for _, proxy := range w.Proxies {
		if secret := proxy.Spec.Upstream.SecretRef.Name; secret != "" {
			tasks.Addf("%s To print the server list in Velocity's format, run: %s", w.alsoInGit("Connect "+w.Upstream+" to the new servers, and restart it. "+
				"Copy the server list into that proxy's configuration, and set the forwarding mode to modern (in Gate: velocity). "+
				"The proxy's new forwarding secret is the key "+translate.UpstreamKey+" of the Secret "+secret+". Servers that you have not migrated need the same forwarding mode and secret."),
				w.Kubectl("spawnery", "velocity", proxy.Name))
		}
	}
	var secrets []setup.Ref
	for _, world := range w.Worlds {
		w.addWorldTasks(&tasks, world)
		for _, secret := range world.NewSecrets {
			secrets = append(secrets, setup.Ref{Kind: setup.Secret, Name: secret.Name})
		}
	}
	for _, task := range w.After {
		tasks.Addf("%s", w.alsoInGit(task))
	}
	if w.UsesGit() {
		tasks.Addf("In Git, add %s to one folder that your GitOps tool applies. List the file in the kustomization.yaml, or put it below templates/ in a chart. "+
			"Review the file before you commit it, because it has actual values in place of your GitOps variables. Keep everything else in Git, including the Namespace, the claims, "+
			"the Secrets and ConfigMaps, and whatever creates them or backs them up.", ManifestFile)
		if len(secrets) > 0 {
			tasks.Addf("Store the following Secrets in Git in the same way as your other Secrets: %s.", setup.Join(secrets))
		}
	}
	return tasks
}

// addWorldTasks leaves the player lists to the owner, because a JoinRule applies to all worlds of the Network.
func (w Writer) addWorldTasks(tasks *setup.Texts, world translate.World) {
	name := world.Group.Name
	importList := func(file string) string {
		return w.Kubectl("spawnery", "files", "get", name, file, name+"-"+file) + ", then " + w.Kubectl("spawnery", "import", name+"-"+file)
	}
	if world.HidesAddresses {
		tasks.Addf("The game %s now sees the proxy's IP address for every player. The game's IP bans no longer work, and /ban-ip would ban everyone. "+
			"Use kubectl spawnery ban from now on. To keep the old bans, for the whole Network, run: %s", name, importList("banned-ips.json"))
	}
	if world.Group.Sleeps() {
		tasks.Addf("Strangers can wake %s, even if the game's whitelist refuses them. The Network's allowlist prevents that, but you must then add new players to both the "+
			"allowlist and the whitelist. If the whitelist is on, and should apply to the whole Network, run: %s, then %s, then %s",
			name, importList("whitelist.json"), importList("ops.json"), w.Kubectl("spawnery", "allowlist", "on"))
	}
	if world.IsCopied && world.Group.Spec.Backup.Schedule == "" && len(world.NewClaims) == 1 {
		tasks.Addf("A job that backs up the old location of %s no longer includes the current world. Set spec.backup, or make that job run two commands. "+
			"%s saves the world, with autosave paused. %s also saves the settings, plugins and player lists.",
			world.Old.Name, w.Kubectl("spawnery", "files", "export", name, "FILE.zip"), w.Kubectl("spawnery", "files", "get", name, "--tar", "/", "FILE.tar"))
	}
}

// TasksBeforeRollback returns what the owner must do before the old server starts again.
func (w Writer) TasksBeforeRollback() setup.Texts {
	var tasks setup.Texts
	if len(w.Before)+len(w.After) > 0 {
		tasks.Addf("Undo the changes that you made by hand for the migration, in the game's files and in other programs.")
	}
	if slices.ContainsFunc(w.Worlds, func(world translate.World) bool { return world.WasProxied }) {
		tasks.Addf("Undo your changes to the old proxy, and Spawnery's changes to the game's files. To edit the files before the old server starts, add --no-start to the rollback, and then repeat it without that flag. " +
			"Restore the old forwarding secret and forwarding mode in spigot.yml, paper-global.yml or the mod's settings. " +
			"Restore online-mode in server.properties. If online-mode is false and forwarding is off, anyone can join under any name.")
	}
	if w.Compose == nil {
		var keys []string
		for _, key := range gameconfig.ReservedProperties() {
			keys = append(keys, key.Name)
		}
		tasks.Addf("These keys of server.properties keep the values that Spawnery wrote, unless the old server's environment variables overwrite them: %s. "+
			"If you had set one of these keys in the file, copy the old value from the migration's archive.", strings.Join(keys, ", "))
	}
	for _, world := range w.Worlds {
		if world.IsCopied && w.Compose == nil {
			tasks.Addf("%s did not keep its world on a claim, so migrate does not start it on an empty world or an outdated one. First add --no-start to the rollback. "+
				"Then mount the claim %s in the old server, or unpack the newest archive in this directory into that server's volume, and repeat the rollback without that flag.", world.Old.Name, world.Claim)
		}
	}
	return tasks
}

// TasksAfterFinalize returns what the owner must do when the old server is gone.
func (w Writer) TasksAfterFinalize() setup.Texts {
	if w.Compose != nil {
		return setup.Texts{"Delete the old services from the Compose file, or docker compose up starts them again."}
	}
	const rest = "The chart's other objects, such as claims, Secrets and routes, stay in the cluster. If you still use any of these objects, add them to Git"
	tasks := setup.Texts{"Remove the old workload from the files or the tool that created it. The new server needs these objects, so keep them and whatever creates them, including in Git: " +
		setup.Join(w.Kept()) + ". Deleting the namespace deletes the world."}
	for _, old := range w.Workloads() {
		switch in := old.Installer; {
		case in.Tool == setup.FluxHelmRelease:
			// reconcileDelete in fluxcd/helm-controller 0f61a86.
			tasks.Addf("In Git, remove the HelmRelease %s and the health checks that name it, and nothing else. Flux does not uninstall a suspended HelmRelease. %s.", in.Source.Name, rest)
		case in.Tool == setup.ArgoCD && in.FromChart:
			tasks.Addf("%s, and only then turn pruning on again.", rest)
		}
	}
	return tasks
}
