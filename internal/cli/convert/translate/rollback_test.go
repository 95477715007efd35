// SPDX-License-Identifier: Apache-2.0

package translate_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestAMoveThatHasBegunConvertsAsBefore(t *testing.T) {
	const release, router = "meta.helm.sh/release-name: r", "mc-router.itzg.me/"
	workload := strings.NewReplacer("Deployment", "StatefulSet", "games}", "games, annotations: {"+release+"}}").Replace(onClaim("", ""))
	marked := func(kind, name, annotations, fields string) string {
		return object(kind, name+", namespace: games, annotations: {"+release+annotations+"}", fields)
	}
	const route, keep = ", " + router + "externalServerName: a.example.org, " + router, ", helm.sh/resource-policy: keep"
	first := output(mustConvert(t, stdin(workload+marked("PersistentVolumeClaim", "world", "", "")+
		marked("Service", "mc", route+`autoScaleUp: "true"`, "spec: {type: LoadBalancer, selector: {app: mc}, ports: [{port: 25565}, {port: 25575}]}"))))

	record := regexp.MustCompile(`rollback=(.*)'`).FindStringSubmatch(first)[1]
	during := strings.NewReplacer(release, release+", spawnery.cloud/rollback: '"+record+"'", "\nspec:\n", "\nspec:\n  replicas: 0\n",
		"volumes:", `nodeSelector: {spawnery.cloud/moved: "true"}, volumes:`).Replace(workload) +
		marked("PersistentVolumeClaim", "world", keep, "") +
		marked("Service", "mc", keep+route+`autoScaleUp: "false", `+router+`autoScaleDown: "false"`, "spec: {type: LoadBalancer, selector: {spawnery.cloud/group: mc}, ports: [{port: 25565}]}") +
		object("Service", "mc-game, namespace: games, labels: {spawnery.cloud/managed-by: spawnery-operator, spawnery.cloud/group: mc}", "spec: {selector: {spawnery.cloud/group: mc}}")
	second := mustConvert(t, stdin(during))
	second.Notes = slices.DeleteFunc(second.Notes, func(note string) bool { return strings.Contains(note, "has begun") })
	if diff := cmp.Diff(first, output(second)); diff != "" {
		t.Errorf("(-first +second):\n%s", diff)
	}
	expectConverted(t, map[string]testCase{
		"the way back":                      {input: during, want: []string{"has begun", "--replicas=1", `"value":{"app":"mc"}`, `autoScaleDown":null`, "resource-policy-", "!Reset the Services"}},
		"flags that leave a Service behind": {input: strings.Replace(during, `,{"port":25575,"targetPort":0}`, "", 1), options: nodePort, want: []string{"Reset the Services", `"value":{"app":"mc"}`}},
	})
	expectRefused(t, map[string]testCase{"a damaged record": {input: strings.Replace(during, record, "{", 1), want: []string{"spawnery.cloud/rollback annotation of statefulset/mc"}}})
}
