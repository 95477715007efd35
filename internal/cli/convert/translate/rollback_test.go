// SPDX-License-Identifier: Apache-2.0

package translate_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
)

func TestAMoveThatHasBegunConvertsAsBefore(t *testing.T) {
	const release, router = "meta.helm.sh/release-name: r", "mc-router.itzg.me/"
	workload := strings.NewReplacer("Deployment", "StatefulSet", "games}", "games, annotations: {"+release+"}}").Replace(onClaim("", ""))
	marked := func(kind, name, annotations, fields string) string {
		return object(kind, name+", namespace: games, annotations: {"+release+annotations+"}", fields)
	}
	const route, keep = ", " + router + "externalServerName: a.example.org, " + router, ", helm.sh/resource-policy: keep"
	before, err := convert(t, stdin(workload+marked("PersistentVolumeClaim", "world", "", "")+
		marked("Service", "mc", route+`autoScaleUp: "true"`, "spec: {type: LoadBalancer, selector: {app: mc}, ports: [{port: 25565}, {port: 25575}]}")), accepting(setup.Opens))
	if err != nil {
		t.Fatal(err)
	}
	before.Warnings = slices.DeleteFunc(before.Warnings, func(warning string) bool { return strings.Contains(warning, "port 25575 of mc is public") })
	first := output(before)

	// The steps of 0.6.0 have written this record.
	const record = `{"replicas":1,"groups":["mc"],"services":{"mc":{"ports":[{"port":25565,"targetPort":0},{"port":25575,"targetPort":0}],"selector":{"app":"mc"}}},` +
		`"annotations":{"pvc/world":{"helm.sh/resource-policy":null},"service/mc":{"helm.sh/resource-policy":null,"mc-router.itzg.me/autoScaleDown":null,"mc-router.itzg.me/autoScaleUp":"true"}}}`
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
	service := second.Objects[setup.Ref{Kind: setup.Service, Name: "mc"}]
	if _, added := service.Annotations[router+"autoScaleDown"]; added || service.Annotations["helm.sh/resource-policy"] != "" || service.Service.Selector["app"] != "mc" {
		t.Errorf("the old Service is %+v", service)
	}
	expectConverted(t, map[string]testCase{
		"the way back":                      {input: during, want: []string{"has begun", "--replicas=1", "repointed [service/mc]", "kind: Service"}},
		"flags that leave a Service behind": {input: strings.Replace(during, `,{"port":25575,"targetPort":0}`, "", 1), options: nodePort, want: []string{"repointed [service/mc]", "!kind: Service"}},
	})
	expectRefused(t, map[string]testCase{"a damaged record": {input: strings.Replace(during, record, "{", 1), want: []string{"spawnery.cloud/rollback annotation of statefulset/mc"}}})
}
