// SPDX-License-Identifier: Apache-2.0

package translate_test

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/translate"
)

// exampleOf returns a value in YAML that is not empty, and the default of no field.
func exampleOf(kind reflect.Type) string {
	switch kind.Kind() { //nolint:exhaustive // The API has no other kinds.
	case reflect.Pointer:
		return exampleOf(kind.Elem())
	case reflect.Bool:
		return "true"
	case reflect.String:
		return "example"
	case reflect.Slice:
		return "[" + exampleOf(kind.Elem()) + "]"
	case reflect.Map:
		return `{cpu: "77"}`
	case reflect.Struct:
		if first := kind.Field(0); nameOf(first) != "" {
			return "{" + nameOf(first) + ": " + exampleOf(first.Type) + "}"
		}
		return exampleOf(kind.Field(0).Type)
	}
	return "77"
}

func nameOf(field reflect.StructField) string {
	name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
	return name
}

// The test also meets the fields that a later Kubernetes adds.
func TestEveryFieldChangesTheOutput(t *testing.T) {
	withoutEffect := []string{"restartPolicy", "enableServiceLinks", "automountServiceAccountToken", "terminationMessagePath", "terminationMessagePolicy"}
	// The inputs have these already. A volume matters only with a mount, and serviceAccount repeats serviceAccountName.
	present := []string{"containers", "name", "image", "selector", "ports", "volumes", "serviceAccount"}
	for kind, inputWith := range map[reflect.Type]func(string) string{
		reflect.TypeFor[corev1.PodSpec]():     func(field string) string { return deployment("", field) },
		reflect.TypeFor[corev1.Container]():   func(field string) string { return deployment(field, "") },
		reflect.TypeFor[corev1.ServiceSpec](): func(field string) string { return deployment("", "") + gameService(field) },
	} {
		plain := output(mustConvert(t, stdin(inputWith(""))))
		for field := range kind.Fields() {
			if slices.Contains(withoutEffect, nameOf(field)) || slices.Contains(present, nameOf(field)) {
				continue
			}
			setting := nameOf(field) + ": " + exampleOf(field.Type)
			switch result, err := convert(t, stdin(inputWith(setting)), translate.Options{}); {
			case err != nil && strings.HasPrefix(err.Error(), "reading"):
				t.Errorf("%s is a bad example: %v", setting, err)
			case err == nil && output(result) == plain:
				t.Errorf("%s of a %s is dropped without a word", setting, kind.Name())
			}
		}
	}
}

func TestWhatIsNotConvertedIsNamed(t *testing.T) {
	expectConverted(t, map[string]testCase{
		"objects": {
			input: deployment("", "") + object("Widget", "a", "") + object("ConfigMap", "b", "") + object("Service", "c", "") + object("Namespace", "d", "") +
				object("Secret", "e, namespace: other", "") + object("Secret", "f", "sops: {}") + object("Pod", "g", "") + object("ReplicaSet", "h", "") + "---\nstray: 1",
			want: []string{"Widget a", "configmap/b", "service/c", "namespace/d", "Secret e", "Secret f", "Pod g", "!ReplicaSet", "keys stray"},
		},
		"unknown fields and annotations": {
			input: strings.Replace(deployment("colour: red", ""), "games", "games, annotations: {example.org/reload: auto}", 1),
			want:  []string{"containers[0].colour", "example.org/reload"},
		},
		"settings of Compose": {input: service("dns: [192.0.2.1], deploy: {resources: {limits: {pids: 9}}}"), want: []string{"left out: dns, pids"}},
		"links between services": {
			input: service(`volumes: [world:/data], environment: {CFG_SQL: "mysql://ledger:3306", MOTD: ledgers}`,
				"ledger: {image: db}", "panel: {image: web, volumes: [world:/files], depends_on: [mc], environment: {RCON_HOST: mc}}"),
			want: []string{"ledger is in CFG_SQL.", "Set OLD_HOST", "names [ledger", "!externalname panel", "address of mc into RCON_HOST", "panel: this service still uses the old files", "depends_on"},
		},
		"settings of a replaced proxy": {
			input:   service(`environment: {TYPE: PAPER, ONLINE_MODE: "false"}`, `front: {image: itzg/mc-proxy, ports: ["25565:25577"], environment: {ICON: x}, volumes: [files:/server]}`),
			options: online, want: []string{"left out too: ICON, the mount /server."},
		},
		"a password in an option": {input: service("environment: {JVM_OPTS: -Dsql.pass=hunter2}"), want: []string{"key: JVM_OPTS"}},
	})
}

func TestWhatSurroundsTheGameMovesWithIt(t *testing.T) {
	const paper = `env: [{name: TYPE, value: PAPER}, {name: ONLINE_MODE, value: "false"}], `
	gate := strings.NewReplacer("mc", "gate", "itzg/minecraft-server", "minekube/gate").
		Replace(deployment("", "volumes: [{name: c, configMap: {name: gate}}]") + gameService("type: NodePort"))
	behindGate := func(mount string) string {
		return deployment(paper+"volumeMounts: [{name: c, "+mount+"}]", "volumes: [{name: c, configMap: {name: c}}]") + gate + object("ConfigMap", "c", `data: {k: "bungeecord: true"}`)
	}
	withSecrets := deployment("envFrom: [{secretRef: {name: b}}], env: [{name: K, valueFrom: {secretKeyRef: {name: a, key: k}}}], volumeMounts: [{name: c, mountPath: /ca}]",
		"volumes: [{name: c, secret: {secretName: c, items: [{key: k, path: p}]}}]")
	follower := deployment("", "") + gameService("type: LoadBalancer") + object("CronJob", "backup", "spec: {podAffinity: {}}")
	expectConverted(t, map[string]testCase{
		"the pod's labels":        {input: follower, want: []string{"labels:\n      app: mc"}},
		"a Service that must end": {input: deployment("", "") + gameService("type: LoadBalancer"), options: nodePort, want: []string{"!app: mc", "loses the labels app"}},
		"a job that restarts":     {input: deployment("", "") + object("CronJob", "r", "spec: {command: kubectl rollout restart deploy/mc}"), want: []string{"CronJob r calls kubectl"}},
		"Reloader": {
			input: strings.Replace(withSecrets, "games", `games, annotations: {reloader.stakater.com/auto: "true"}`, 1),
			want:  []string{"rolloutOnConfigMapChange: true", "the group mc and the Secrets a,b,c.", "!valuesFrom", "!is stored in Git"},
		},
		"Reloader with a Secret that Flux gives to the chart": {
			input: strings.Replace(withSecrets, "games", `games, labels: {helm.toolkit.fluxcd.io/name: mc}, annotations: {secret.reloader.stakater.com/reload: "b, values"}`, 1),
			want:  []string{"!rolloutOnConfigMapChange", "the Secrets b,values.", "secretKeyRef at values", "!secretKeyRef at b", "is stored in Git"},
		},
		"single keys of a Secret": {input: withSecrets, want: []string{"files in /ca are mounted one by one", "!Reloader"}},
		"the lists of a sleeping world": {
			input: service(`environment: {ENABLE_AUTOSTOP: "true"}`),
			want:  []string{"files get mc banned-ips.json", "files get mc whitelist.json", "allowlist on"},
		},
		"the lists of a world without a proxy": {input: follower, want: []string{"!banned-ips.json", "!whitelist.json"}},
		"a slow start":                         {input: deployment("livenessProbe: {initialDelaySeconds: 900}", ""), want: []string{"startupDeadlineSeconds: 930"}},
		"an announced stop":                    {input: service("environment: {STOP_SERVER_ANNOUNCE_DELAY: 60}"), want: []string{"terminationGracePeriodSeconds: 120"}},
		"properties by hand":                   {input: service(`environment: {TYPE: paper, OVERRIDE_SERVER_PROPERTIES: "false", MAX_PLAYERS: 9}`), options: online, want: []string{"maxPlayers: 9", "Check the online mode"}},
		"a mounted spigot.yml":                 {input: behindGate("mountPath: /data/spigot.yml, subPath: k"), options: online, want: []string{"path: spigot.yml", "upstream:", "spawnery velocity mc-edge", "!scale deployment/gate", "!remove settings."}},
		"a mounted bukkit.yml":                 {input: behindGate("mountPath: /data/bukkit.yml, subPath: k"), options: online, want: []string{"path: bukkit.yml"}},
		"a patch":                              {input: behindGate("mountPath: /patches"), options: online, want: []string{"online-mode from the ConfigMap c"}},
		"BungeeCord": {
			input: strings.Replace(behindGate("mountPath: /c"), "minekube/gate", "itzg/bungeecord", 1), options: online,
			want: []string{"proxy group mc-edge", "PROXY protocol", "scale deployment/gate"},
		},
		"Gate as a router": {input: deployment("", "") + gate + object("ConfigMap", "gate", `data: {c: "lite:\n  # on\n  enabled: true"}`), want: []string{"!ProxyGroup"}},
	})
	expectRefused(t, map[string]testCase{"a backup that loses its label": {input: follower, options: nodePort, want: []string{"podAffinity", "--allow-no-backups"}}})
}

func TestWhatCannotBeUndoneComesFirst(t *testing.T) {
	const first = "\nWARNINGS:\n  - mc: "
	expectConverted(t, map[string]testCase{
		"no version in an old image": {input: "services: {mc: {image: 'itzg/minecraft-server:2025.1.0', tty: true}}", want: []string{first + "the input does not set a fixed VERSION", "\nRoutine: mc: left out: tty. mc: maxPlayers"}},
		"another version":            {input: service("environment: {VERSION: 1.20.1}"), options: translate.Options{Version: "1.21.4"}, want: []string{first + "--version changes"}},
		"the same version":           {input: service("environment: {VERSION: 1.20.1}"), want: []string{"!WARNINGS"}},
		"no claim":                   {input: deployment("", ""), want: []string{first + "the world is not on a claim"}},
	})
}

func TestCommonSpellingsOfPasswordsAreHidden(t *testing.T) {
	cases := map[string]testCase{}
	for name := range strings.FieldsSeq("DBPASS CFG_dbPass DB_PASS2 RCONPW MYSQLPWD PWD_DB DB_PSWD PASSCODE ACCESSKEY LICENSEKEY votifierKey API_KEYS GITHUB_PAT VPN_PSK DB_CREDS BYPASSWORD") {
		cases[name] = testCase{input: service("environment: {" + name + ": hunter2}"), want: []string{"key: " + name, "!hunter2"}}
	}
	for _, option := range []string{"-DdbPass=", "-Dlicense.key=", "-Daws.secretKey=", "jdbc:x;pwd=", "--api-key ", "--pass "} {
		cases[option] = testCase{input: service("environment: {JVM_OPTS: '" + option + "hunter2'}"), want: []string{"key: JVM_OPTS", "!hunter2"}}
	}
	cases["other words"] = testCase{input: service("environment: {SPAWN_BYPASS: a, COMPASS_ITEM: a, MONKEY: a, PATH: a, PWD: a, PASSIVE: a, JVM_OPTS: -Dbypass=a}"), want: []string{"!secretKeyRef"}}
	expectConverted(t, cases)
}
