// SPDX-License-Identifier: Apache-2.0

package translate_test

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/translate"
)

var nodePort = translate.Options{Expose: v1alpha1.ServiceNodePort}

func object(kind, name, fields string) string {
	return fmt.Sprintf("---\n{kind: %s, metadata: {name: %s}, %s}\n", kind, name, fields)
}

func withPolicy(spec string) string {
	return deployment("", "") + object("NetworkPolicy", "p", "spec: {"+spec+"}")
}

func withService(game, ports string) string {
	return deployment(game, "") + object("Service", "s", "spec: {selector: {app: mc}, ports: ["+ports+"]}")
}

func TestAServerStaysAsClosedAsItWas(t *testing.T) {
	vpn := service(`ports: ["100.64.0.5:25565:25565"]`)
	sleeper := strings.Replace(withPolicy("podSelector: {}"), "name: game,", `name: game, env: [{name: ENABLE_AUTOPAUSE, value: "true"}],`, 1)
	expectConverted(t, map[string]testCase{
		"a router without a default route": {input: service("", router("MAPPING: a.example.org=mc:25565")), want: []string{"refuseUnknownHosts: true"}},
		"a router with a default route":    {input: service("", router("MAPPING: a.example.org=mc, DEFAULT: mc")), want: []string{"!refuseUnknownHosts"}},
		"the labels for Swarm":             {input: service("deploy: {labels: {mc-router.host: a.example.org}}", router("")), want: []string{"host: a.example.org"}},
		"a port of a VPN, with the flag":   {input: vpn, options: nodePort, want: []string{"only on 100.64.0.5", "type: NodePort"}},
		"a further port of a VPN":          {input: service(`ports: ["25565:25565", "100.64.0.5:80:80"]`), want: []string{"only on 100.64.0.5", "!Anywhere"}},
		"source ranges": {
			input: deployment("", "") + gameService("type: LoadBalancer, loadBalancerSourceRanges: [192.0.2.0/24]"),
			want:  []string{"loadBalancerSourceRanges: [192.0.2.0/24]", "expose:\n    type: ClusterIP", "game-login: online"},
		},
		"the port of an RCON that was off":        {input: withService(`env: [{name: ENABLE_RCON, value: "false"}]`, "{port: 25575}"), want: []string{"!25575"}},
		"a policy for other pods":                 {input: withPolicy("podSelector: {matchLabels: {app: db}}"), want: []string{"NetworkPolicy p", "!Disabled"}},
		"a policy for the game":                   {input: withPolicy("podSelector: {matchLabels: {app: mc}}"), want: []string{"networkPolicy: Disabled\n", "app: mc", "Extend the"}},
		"a policy and a new proxy, with the flag": {input: sleeper, options: accepting(setup.Opens), want: []string{"MORE CLIENTS CAN REACH"}},
	})
	expectRefused(t, map[string]testCase{
		"a port of a VPN":          {input: vpn, want: []string{"100.64.0.5", "--expose"}},
		"a router on a VPN":        {input: service("", strings.Replace(router("DEFAULT: mc"), `["`, `["100.64.0.5:`, 1)), want: []string{"100.64.0.5", "--expose"}},
		"a router in another file": {input: service("labels: {mc-router.host: a.example.org}"), want: []string{"--expose"}},
		"offline servers that leave their proxy": {
			input: service("", velocity, "town: {image: itzg/minecraft-server}"), options: translate.Options{OnlineMode: new(false), Expose: v1alpha1.ServiceNodePort},
			want: []string{"join mc", "join town", "--allow-wider-access"},
		},
		"a router's filter":                             {input: service("", router("DEFAULT: mc, CLIENTS_TO_ALLOW: 192.0.2.1")), want: []string{"CLIENTS_TO_ALLOW", "--allow-wider-access"}},
		"a proxy in offline mode":                       {input: service("environment: {"+offline+"}", velocity), options: notOnline, want: []string{"login plugin", "--allow-wider-access"}},
		"a policy in another Network":                   {input: withPolicy("podSelector: {}"), options: translate.Options{Network: "n"}, want: []string{"Disabled", "--allow-wider-access"}},
		"a policy and a new proxy, with the other flag": {input: sleeper, options: accepting(setup.EndsBackups), want: []string{"NetworkPolicy p", "--allow-wider-access"}},
	})
}

func TestPlayersKeepAWayIn(t *testing.T) {
	const pause, oldPaper = `env: [{name: ENABLE_AUTOPAUSE, value: "true"}]`, "environment: {TYPE: paper, VERSION: 1.19.4, " + offline + "}"
	expectConverted(t, map[string]testCase{
		"a fixed address, an assigned one and a label": {
			input: deployment("", "") + object("Service", "s, labels: {example.org/pool: outer}",
				"spec: {type: LoadBalancer, loadBalancerIP: 192.0.2.1, selector: {app: mc}, ports: [{port: 25565}]}, status: {loadBalancer: {ingress: [{ip: 192.0.2.2}]}}"),
			want: []string{"loadBalancerIP: 192.0.2.1", "keeps its address 192.0.2.2", "example.org/pool: outer", "!delete service", "!status:"},
		},
		"another type":                       {input: deployment("", "") + gameService("type: LoadBalancer"), options: nodePort, want: []string{"a new address", "!kind: Service"}},
		"a world that sleeps":                {input: withService(pause, "{port: 25570, targetPort: 25565}"), want: []string{"role: proxy", "port: 25570", "afterSeconds"}},
		"a pause beside another port":        {input: withService(pause, "{port: 25565}, {port: 80}"), want: []string{"no longer pauses", "!role: proxy", "!afterSeconds"}},
		"a reserved port":                    {input: withService("", "{port: 25585}"), want: []string{"port: 25585, targetPort: 25685", "listen on 25685"}},
		"the Service of RCON":                {input: withService("", "{port: 25575}"), want: []string{"targetPort: 25575", "!Anywhere"}},
		"a Service with the operator's name": {input: strings.Replace(withService("", "{port: 25565}"), "name: s}", "name: mc-game}", 1), want: []string{"servergroup/mc-2"}},
		"a proxy's further port": {
			input: service(oldPaper, `proxy: {image: itzg/mc-proxy, ports: ["25565:25577", "19132:19132/udp"]}`), options: online, want: []string{"Port 19132 of proxy"},
		},
		"the PROXY protocol": {
			input: service("volumes: [./c:/config]"), files: map[string]string{"c/paper-global.yml": "proxies:\n  proxy-protocol: true"}, want: []string{"PROXY protocol"},
		},
	})
	expectRefused(t, map[string]testCase{
		"a second old server behind a proxy": {input: service(oldPaper, velocity, "town: {image: itzg/minecraft-server, "+oldPaper+"}"), options: online, want: []string{"town", "--expose"}},
		"routes in a file":                   {input: service("", router("ROUTES_CONFIG: /routes.json")), want: []string{"no player could reach", "--expose"}},
		"a host port":                        {input: deployment("ports: [{containerPort: 25565, hostPort: 25565}]", ""), want: []string{"hostPort", "--expose"}},
		"a beta":                             {input: service("environment: {VERSION: b1.7.3}"), want: []string{"1.7 or later"}},
		"a move that has begun":              {input: deployment("", "") + object("Service", "s", "spec: {selector: {spawnery.cloud/group: mc}}"), want: []string{"already routes"}},
		"another pod that writes to the world": {
			input: onClaim("", "") + strings.NewReplacer("mc", "files", "itzg/minecraft-server", "browser").Replace(onClaim("", "")), want: []string{"files can write", "readOnly"},
		},
	})
}

func TestAWorldKeepsItsBackups(t *testing.T) {
	const archiver = "b: {image: itzg/mc-backup, volumes: [world:/data], environment: {BACKUP_INTERVAL: 2h}}"
	if manifest := mustConvert(t, stdin(service("volumes: [world:/data]", archiver))).Manifest; strings.Count(manifest, "name: mc-backup-rcon") != 2 {
		t.Errorf("the game and mc-backup do not share a password:\n%s", manifest)
	}
	expectConverted(t, map[string]testCase{
		"a fixed password": {input: service("volumes: [world:/data], environment: {RCON_PASSWORD: hunter2}", archiver), want: []string{"!backup-rcon", "85 times"}},
		"Velero's names": {
			input: strings.Replace(onClaim("", ""), "{labels:", "{annotations: {backup.velero.io/backup-volumes: d, pre.hook.backup.velero.io/container: game}, labels:", 1),
			want:  []string{"backup-volumes: data", "container: server"},
		},
	})
	flag := []string{"--allow-no-backups"}
	expectRefused(t, map[string]testCase{
		"additional files":             {input: service("volumes: [world:/data]", "b: {image: itzg/mc-backup, volumes: [world:/data, ./r:/config/rclone]}"), want: flag},
		"another program":              {input: service("volumes: [./all/w:/data]", "b: {image: example.org/borg, volumes: [./all:/source]}"), want: flag},
		"a job that looks for the pod": {input: onClaim("", "") + object("CronJob", "backup", "spec: {command: kubectl exec deploy/mc}"), want: flag},
	})
}

func TestClaimsFitTheFiles(t *testing.T) {
	t.Chdir(t.TempDir())
	writeFile(t, "disk/r.0.0.mca", "")
	if err := errors.Join(os.Truncate("disk/r.0.0.mca", 14<<30), os.Symlink("disk", "w")); err != nil {
		t.Fatal(err)
	}
	input := service("volumes: [./w:/data]", "b: {image: itzg/mc-backup, volumes: [./w:/data], environment: {PRUNE_BACKUPS_COUNT: 3}}")
	result := mustConvert(t, stdin(input))
	testCase{want: []string{"size: 29Gi", "claim of 29Gi", "claim of 57Gi", "!cannot measure"}}.check(t, output(result)+workOf(result))
	if _, err := convert(t, stdin(input), translate.Options{Size: new(resource.MustParse("10Gi"))}); err == nil || !strings.Contains(err.Error(), "--size") {
		t.Errorf("a claim that is too small gives %v", err)
	}
}

func variables(count int) string {
	names := make([]string, count)
	for i := range names {
		names[i] = fmt.Sprintf("A%04d=a", i)
	}
	return service("environment: [VERSION=1.21.4, " + strings.Join(names, ", ") + "]")
}

func TestTheGameFits(t *testing.T) {
	expectConverted(t, map[string]testCase{
		"a heap":              {input: service("environment: {MEMORY: 12G}"), want: []string{"requests:\n      memory: 15Gi"}},
		"a limit":             {input: service("mem_limit: 6g, environment: {MEMORY: 4G}"), want: []string{"!requests:\n"}},
		"a share of the host": {input: service("environment: {MEMORY: 75%}"), want: []string{"does not request memory"}},
		"a long value":        {input: service("environment: {MODS: " + strings.Repeat("a", 5000) + "$$(B)}"), want: []string{"kind: ConfigMap", `a$(B)"`, "name: mc-variables"}},
		"many variables":      {input: variables(70), want: []string{"{name: VERSION", "{name: A0062", "A0063: a"}},
	})
	expectRefused(t, map[string]testCase{"too many variables": {input: variables(1000), want: []string{"more than 1000 variables"}}})
}
