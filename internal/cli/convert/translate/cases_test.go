// SPDX-License-Identifier: Apache-2.0

package translate_test

import (
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/translate"
)

// service returns a Compose file with the server mc, and with further services.
func service(fields string, others ...string) string {
	return "services:\n  mc: {image: itzg/minecraft-server, " + fields + "}\n  " + strings.Join(others, "\n  ") + "\n"
}

// deployment returns the Deployment mc. It takes more fields of the game's container and of the pod.
func deployment(game, pod string) string {
	return fmt.Sprintf(`---
kind: Deployment
metadata: {name: mc, namespace: games}
spec:
  selector: {matchLabels: {app: mc}}
  template:
    metadata: {labels: {app: mc}}
    spec: {containers: [{name: game, image: itzg/minecraft-server, %s}], %s}
`, game, pod)
}

// onClaim is like deployment, with the world on a claim. It takes more mounts and volumes.
func onClaim(mounts, volumes string) string {
	return deployment("volumeMounts: [{name: d, mountPath: /data, subPath: a}, "+mounts+"]", "volumes: [{name: d, persistentVolumeClaim: {claimName: world}}, "+volumes+"]")
}

func withContainer(input, container string) string {
	return strings.Replace(input, "containers: [", "containers: ["+container+", ", 1)
}

func gameService(fields string) string {
	return "---\nkind: Service\nmetadata: {name: mc}\nspec: {selector: {app: mc}, ports: [{port: 25565}], " + fields + "}\n"
}

func backup(variables string) string {
	return service("volumes: [world:/data]", "b: {image: itzg/mc-backup, volumes: [world:/data], environment: {BACKUP_METHOD: restic, RESTIC_PASSWORD: hunter2, "+variables+"}}")
}

func router(variables string) string {
	return `gate: {image: itzg/mc-router, ports: ["25565:25565"], environment: {` + variables + "}}"
}

func accepting(loss setup.LossKind) translate.Options {
	return translate.Options{Accepted: map[setup.LossKind]bool{loss: true}}
}

const (
	velocity = `proxy: {image: itzg/mc-proxy, ports: ["25565:25577"]}`
	offline  = `ONLINE_MODE: "false"`
)

var (
	online    = translate.Options{OnlineMode: new(true)}
	notOnline = translate.Options{OnlineMode: new(false)}
)

// testCase runs in an empty directory. A text that starts with ! must be missing.
type testCase struct {
	input   string
	files   map[string]string
	only    []string
	envFile string
	shell   []string
	options translate.Options
	want    []string
}

func (c testCase) run(t *testing.T) (*translate.Result, error) {
	t.Helper()
	t.Chdir(t.TempDir())
	writeFile(t, "compose.yaml", c.input)
	for path, content := range c.files {
		writeFile(t, path, content)
	}
	return convert(t, setup.Input{File: "compose.yaml", Only: c.only, EnvFile: c.envFile, Environment: c.shell}, c.options)
}

func (c testCase) check(t *testing.T, got string) {
	t.Helper()
	for _, want := range append(c.want, "!"+password) {
		if text, missing := strings.CutPrefix(want, "!"); strings.Contains(got, text) == missing {
			t.Errorf("want %q in:\n%s", want, got)
		}
	}
}

// workOf describes what a result asks of migrate.
func workOf(result *translate.Result) string {
	work := []string{strings.Join(result.Compose, " "), " stops"}
	for _, old := range result.Workloads() {
		work = append(work, " ", old.Name)
	}
	work = append(work, fmt.Sprintf("\nnames %s\nrepointed %s\n", result.Dependencies, result.Repointed))
	for _, world := range result.Worlds {
		work = append(work, "servergroup/", world.Group.Name, " ")
	}
	for _, world := range result.Worlds {
		if world.AssumesOnline {
			work = append(work, "\nCheck the online mode")
		}
		for _, claim := range world.NewClaims {
			work = append(work, "\nclaim of ", claim.Size.String())
		}
	}
	return strings.Join(work, "")
}

func expectConverted(t *testing.T, cases map[string]testCase) {
	t.Helper()
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			result, err := c.run(t)
			if err != nil {
				t.Fatal(err)
			}
			c.check(t, output(result)+workOf(result))
		})
	}
}

func expectRefused(t *testing.T, cases map[string]testCase) {
	t.Helper()
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			result, err := c.run(t)
			if err == nil {
				t.Fatalf("no error, but:\n%s", output(result))
			}
			c.check(t, err.Error())
		})
	}
}

func TestConversions(t *testing.T) {
	expectConverted(t, map[string]testCase{
		"no type is vanilla, and no EULA is not accepted": {
			input: service(""), want: []string{"flavor: Vanilla", "forwarding: None", "authentication: Game", "!acceptEula: ", "does not accept the EULA", "!fixed VERSION"},
		},
		"a refused EULA is not accepted": {input: service(`environment: {EULA: "FALSE"}`), want: []string{"!acceptEula: "}},
		"an unknown online mode is checked before the move": {
			input: service(""), want: []string{"Check the online mode"},
		},
		"the world's own properties settle the mode, the seats and the port": {
			input: service(`volumes: [./w:/data], ports: ["25570:25566"]`), files: map[string]string{"w/server.properties": "online-mode=true\r\nmax-players=7\nserver-port=25566\n"},
			want: []string{"maxPlayers: 7", "    port: 25566", "    port: 25570", "!Check the online mode", "!\n  ports:"},
		},
		"an offline server stays offline": {
			input: service("environment: {" + offline + "}"), options: notOnline, want: []string{"onlineMode: false", "authentication: Game", "confirmBypass: true"},
		},
		"Paper behind Velocity is online, and gets no Service": {
			input: service(`ports: ["25570:25565"], environment: {TYPE: paper, `+offline+"}", velocity), options: online,
			want: []string{"kind: ProxyGroup", "!onlineMode", "!authentication: Game", "port 25570 is left out", "stops proxy mc", "old forwarding secret"},
		},
		"an old version behind Velocity logs its players in": {
			input: service("environment: {TYPE: paper, VERSION: 1.16.5, "+offline+"}", velocity), options: online,
			want: []string{"authentication: Game", "fallbackGroups: [mc]", "Turn off forwarding"},
		},
		"an online server beside a proxy needs no flag": {input: service(`environment: {ONLINE_MODE: "true"}`, velocity), want: []string{"authentication: Game"}},
		"custom properties cannot override the operator's": {
			input: service(`environment: {CUSTOM_SERVER_PROPERTIES: "max-players=9\npvp=false"}`), want: []string{"maxPlayers: 9", `value: "pvp=false"`},
		},
		"lazymc becomes sleep, behind a proxy at its port": {
			input: service("labels: [lazymc.enabled=true, lazymc.time.sleep_after=120, lazymc.motd.sleeping=Zzz]",
				`lazymc: {image: "ghcr.io/joesturge/lazymc-docker-proxy:latest", ports: ["25565:25565"]}`),
			want: []string{"afterSeconds: 120", "kind: ProxyGroup", "type: LoadBalancer", "the label lazymc.motd.sleeping", "stops lazymc mc", "!confirmBypass"},
		},
		"lazymc's variables are read too": {
			input: service("labels: {lazymc.group: g}", "lazymc: {image: lazymc-docker-proxy, environment: {LAZYMC_GROUP: g}}"), want: []string{"afterSeconds: 60", "address: mc-edge-proxy.minecraft.svc"},
		},
		"autostop becomes sleep, which Bedrock cannot end": {
			input: service(`environment: {ENABLE_AUTOSTOP: "on"}, ports: ["25565:25565", "19132:19132/udp"]`),
			want:  []string{"afterSeconds: 3600", "  service:\n    type: LoadBalancer", "does not wake", "!ENABLE_AUTOSTOP"},
		},
		"a port on loopback stays private":    {input: service(`ports: ["127.0.0.1:25565:25565"]`), want: []string{"type: ClusterIP", "!LoadBalancer"}},
		"the host's network is a public port": {input: service("network_mode: host"), want: []string{"type: LoadBalancer"}},
		"a user beats UID":                    {input: service(`user: "568:569", environment: {UID: 5}`), want: []string{"uid: 568\n      gid: 569\n      fsGroup: 569"}},
		"a folder inside the world is copied to its place": {
			input: service("volumes: [./w:/data/, ./mods:/data/mods]"), want: []string{"directory, as mods.", "!volumeMounts:", "--folder ./w --folder ./mods"},
		},
		"the flags settle the rest": {
			input: "services: {mc: {build: ., environment: {UID: 0, VERSION: LATEST}}}", only: []string{"mc"},
			options: translate.Options{
				Namespace: "n", Network: "main", Image: "example.org/mc:1", User: "7:8", Version: "1.21.4",
				Expose: v1alpha1.ServiceNodePort, Size: new(resource.MustParse("3Gi")), StorageClass: "fast",
			},
			want: []string{
				"namespace: \"n\"", "!kind: Network", "name: main", "image: example.org/mc:1", "uid: 7", "value: 1.21.4", "!LATEST",
				"type: NodePort", "claim of 3Gi", "storageClassName: fast",
			},
		},
		"the override file and --env-file are read": {
			input: service("environment: {LEVEL: a}"), envFile: "other.env",
			files: map[string]string{"compose.override.yaml": "services: {mc: {environment: {LEVEL: $L}}}", "other.env": "L=b", ".env": "L=c"},
			want:  []string{"{name: LEVEL, value: b}", "docker compose -f compose.yaml -f compose.override.yaml --env-file other.env stop"},
		},
		"an unset variable that the world does not need is named": {input: service("environment: {MOTD: $GREETING}"), want: []string{"treated as empty: GREETING"}},
		"passwords are found by name, by form and by origin": {
			input: service(`environment: {db_pass: hunter2, MODS: "https://me:hunter2@example.org/a", JVM_OPTS: -Dpassword=hunter2, ` +
				`CFG_URL: "x/${API_TOKEN}", ICON: "https://example.org/i?token=hunter2", CUSTOM_SERVER_PROPERTIES: rcon.password=hunter2}`),
			files: map[string]string{".env": "API_TOKEN=hunter2"}, want: []string{"key: db_pass", "key: MODS", "key: JVM_OPTS", "key: CFG_URL", "key: ICON"},
		},
		"a malformed variable is named without its value": {input: service(`environment: ["RCON_PASSWORD: hunter2"]`), want: []string{`begins with "RCON_PASSWORD"`}},
		"restic's cron schedule and count are kept": {
			input: backup(`RESTIC_REPOSITORY: "b2:w", CRON_SCHEDULE: "0 3 * * 1", TZ: Europe/Berlin, PRUNE_RESTIC_RETENTION: --keep-last 4, EXCLUDES: ""`),
			want:  []string{`schedule: "0 3 * * 1"`, "timeZone: Europe/Berlin", "keep: 4", "!exclude", "!sidecars"},
		},
		"another retention stays a sidecar":  {input: backup(`RESTIC_REPOSITORY: "b2:w", PRUNE_RESTIC_RETENTION: --keep-weekly 4`), want: []string{"sidecars:", "!  backup:"}},
		"a hook stays a sidecar":             {input: backup(`RESTIC_REPOSITORY: "b2:w", POST_BACKUP_SCRIPT: echo`), want: []string{"sidecars:", "!  backup:"}},
		"an odd interval stays a sidecar":    {input: backup(`RESTIC_REPOSITORY: "b2:w", BACKUP_INTERVAL: 5h`), want: []string{"sidecars:", "!  backup:"}},
		"a local repository stays a sidecar": {input: backup(`RESTIC_REPOSITORY: /backups, CRON_SCHEDULE: "0 3 * * *"`), want: []string{"claimName: mc-backups", "CRON_SCHEDULE of b is left out"}},
		"a backup that needs files is a warning": {
			input: service("volumes: [world:/data]", "b: {image: itzg/mc-backup, volumes: [world:/data, ./r:/config/rclone]}"), options: accepting(setup.EndsBackups),
			want: []string{"NO BACKUPS", "!sidecars"},
		},
		"a world without a claim is copied before its pod stops": {
			input: deployment("volumeMounts: [{name: d, mountPath: /data}]", "volumes: [{name: d, emptyDir: {}}]"),
			want:  []string{"name: mc-world, subPath: data", "archives the world first", "save-all flush"},
		},
		"--sub-path replaces subPathExpr": {
			input: strings.Replace(onClaim("", ""), "subPath: a", "subPathExpr: $(POD)", 1), options: translate.Options{SubPath: "/mc-0/"}, want: []string{"subPath: mc-0}"},
		},
		"a mounted server.properties becomes an overlay": {
			input: onClaim("{name: c, mountPath: /data/server.properties, subPath: p}", "{name: c, configMap: {name: files}}"), options: online,
			want: []string{"{key: p, path: server.properties}"},
		},
		"a mounted server.properties settles the seats": {
			input: onClaim("{name: c, mountPath: /data/server.properties, subPath: p}", "{name: c, configMap: {name: files}}") +
				"---\nkind: ConfigMap\nmetadata: {name: files}\ndata: {p: \"online-mode=true\\nmax-players=3\"}", want: []string{"maxPlayers: 3"},
		},
		"a container that only changes owners is left out": {
			input: deployment("", `initContainers: [{name: own, image: b, command: [sh, -c, "chown -R 1000 /data && chmod 775 /data"]}, {name: log, image: b, restartPolicy: Always}]`),
			want:  []string{"own is left out", "!initContainers", "sidecars:\n  - {name: log, image: b}"},
		},
		"a sidecar on NFS is left out whole": {
			input:   withContainer(onClaim("", "{name: nas, nfs: {server: s, path: /}}"), "{name: b, image: itzg/mc-backup, volumeMounts: [{name: nas, mountPath: /backups}]}"),
			options: accepting(setup.EndsBackups), want: []string{"does not support volumes of type nfs", "NO BACKUPS", "!sidecars"},
		},
		"a host that is no name is named":  {input: service(`labels: {mc-router.host: "mc.$${DOMAIN}"}`, router("")), want: []string{`"mc.${domain}" is left out`, "!forcedHosts:"}},
		"names that look alike stay apart": {input: service("", "MC: {image: itzg/minecraft-server}", "1a: {image: itzg/minecraft-server}"), want: []string{"servergroup/mc-1a servergroup/mc servergroup/mc-2"}},
	})
}

func TestRefusals(t *testing.T) {
	laughs := []string{"a0: &a0 [x, x, x, x, x, x, x, x, x]\n"}
	for i := 1; i < 12; i++ {
		laughs = append(laughs, fmt.Sprintf("a%d: &a%[1]d [%s]\n", i, strings.Repeat(fmt.Sprintf("*a%d, ", i-1), 9)))
	}
	expectRefused(t, map[string]testCase{
		"offline mode":               {input: service("environment: {" + offline + "}"), want: []string{"--online-mode=true", "--online-mode=false"}},
		"offline mode in the world":  {input: service("volumes: [./w:/data]"), files: map[string]string{"w/server.properties": "online-mode=false"}, want: []string{"--online-mode"}},
		"a proxy":                    {input: service("", velocity), want: []string{"has a proxy", "--online-mode"}},
		"properties kept by hand":    {input: service(`environment: {OVERRIDE_SERVER_PROPERTIES: "false", ONLINE_MODE: "true"}`), want: []string{"--online-mode"}},
		"a mode in a missing Secret": {input: deployment("env: [{name: ONLINE_MODE, valueFrom: {secretKeyRef: {name: s, key: k}}}]", ""), want: []string{"--online-mode"}},
		"a mode in a missing file": {
			input: onClaim("{name: c, mountPath: /data/server.properties, subPath: p}", "{name: c, configMap: {name: files}}"), want: []string{"--online-mode"},
		},
		"an offline flag for an online server":      {input: service(`environment: {ONLINE_MODE: "true"}`), options: notOnline, want: []string{"different UUIDs", "--only"}},
		"an online flag for offline vanilla":        {input: service("environment: {" + offline + "}"), options: online, want: []string{"offline UUIDs"}},
		"root":                                      {input: service("environment: {UID: 0}"), want: []string{"service mc: ", "--user-id UID:GID"}},
		"an unknown user":                           {input: service("user: steve"), want: []string{"--user-id"}},
		"a bad --user-id":                           {input: service(""), options: translate.Options{User: "1000"}, want: []string{`--user-id is "1000"`}},
		"a folder from an unset variable":           {input: service(`volumes: ["${BASE}/mc:/data"]`), want: []string{"BASE", "--env-file"}},
		"a level from an unset variable":            {input: service("environment: [LEVEL=$WORLD]"), want: []string{"WORLD", "--env-file"}},
		"a folder from an empty variable":           {input: service(`volumes: ["${BASE}:/data"]`), files: map[string]string{".env": "BASE="}, want: []string{"BASE", "--env-file"}},
		"a missing env_file":                        {input: service("env_file: game.env"), want: []string{"service mc needs its env_file", "game.env"}},
		"a broken env_file":                         {input: service("env_file: e"), files: map[string]string{"e": "A=1\nB='hunter2\n"}, want: []string{"/e: line"}},
		"a broken reference":                        {input: service(`environment: {RCON_PASSWORD: "${hunter2"}`), want: []string{"RCON_PASSWORD", "$$"}},
		"a password in a command":                   {input: service("command: [--password, hunter2]"), want: []string{"move the password to a variable"}},
		"volumes_from":                              {input: service("volumes_from: [other]"), want: []string{"volumes_from"}},
		"no image":                                  {input: "services: {mc: {build: .}}", only: []string{"mc"}, want: []string{"--image"}},
		"subPathExpr":                               {input: strings.Replace(onClaim("", ""), "subPath: a", "subPathExpr: $(POD)", 1), want: []string{"--sub-path"}},
		"a part of the world outside its directory": {input: onClaim("{name: d, mountPath: /data/world, subPath: b}", ""), want: []string{"would lack /data/world"}},
		"a mount over prepared files":               {input: onClaim("{name: c, mountPath: /data/config}", "{name: c, emptyDir: {}}"), want: []string{"paper-global.yml", "remove the mount"}},
		"two worlds on one claim":                   {input: onClaim("", "") + strings.Replace(onClaim("", ""), "name: mc", "name: other", 1), want: []string{"mc and other", "--only"}},
		"several replicas":                          {input: service("deploy: {replicas: 2}"), want: []string{"2 replicas"}},
		"no namespace":                              {input: strings.Replace(deployment("", ""), ", namespace: games", "", 1), want: []string{"with -n"}},
		"another namespace":                         {input: deployment("", ""), options: translate.Options{Namespace: "other"}, want: []string{"cannot move"}},
		"two namespaces":                            {input: deployment("", "") + strings.Replace(deployment("", ""), "games", "other", 1), want: []string{"--only"}},
		"a value that the API refuses":              {input: service("environment: {MAX_PLAYERS: 999999}"), want: []string{"spec.maxPlayers"}},
		"chart values":                              {input: "minecraftServer: {eula: true}", want: []string{"helm get manifest RELEASE", "-f compose.yaml > release.yaml\n  kubectl spawnery convert release.yaml"}},
		"app-template's values":                     {input: "controllers: {main: {}}", want: []string{"helm get manifest RELEASE"}},
		"a HelmRelease": {
			input: "kind: HelmRelease\nmetadata: {name: mc, namespace: flux}\nspec: {targetNamespace: games}",
			want:  []string{"helm get manifest games-mc -n flux > release.yaml\n  kubectl spawnery convert release.yaml -n games"},
		},
		"the first Compose format":    {input: "mc: {image: itzg/minecraft-server}", want: []string{"services:"}},
		"Bedrock":                     {input: "services: {be: {image: itzg/minecraft-bedrock-server}}", want: []string{"no server", "--only: be"}},
		"a wrong --only":              {input: service(""), only: []string{"cm"}, want: []string{`"cm"`, "only: mc"}},
		"nothing":                     {input: "", want: []string{"no server"}},
		"prose":                       {input: "hunter2", want: []string{"no server"}},
		"broken YAML":                 {input: "services:\n  a: [hunter2\n", want: []string{"document 1", "line 2"}},
		"a code fence":                {input: "```yaml\n" + service(""), want: []string{"cannot start any token"}},
		"a Secret that is not Base64": {input: deployment("", "") + "---\nkind: Secret\nmetadata: {name: s}\ndata: {k: hunter2}", want: []string{"Secret s", "base64"}},
		"a password as an alias":      {input: service("environment: {RCON_PASSWORD: *hunter2}"), want: []string{"quote values"}},
		"a binary file":               {input: "\x1f\x8b\x00", want: []string{"not UTF-8"}},
		"a large file":                {input: strings.Repeat("#\n", 2<<20), want: []string{"larger than 2 MiB"}},
		"many services":               {input: service("", manyServices()...), want: []string{"more than 200"}},
		"aliases that explode":        {input: strings.Join(laughs, "") + service(""), want: []string{"excessive aliasing"}},
	})
}

func manyServices() []string {
	services := make([]string, 200)
	for i := range services {
		services[i] = fmt.Sprintf("s%d: {image: a}", i)
	}
	return services
}
