// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/internal/base/shorten"
	"github.com/spawnery/spawnery-operator/internal/cli/installation"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
	"github.com/spawnery/spawnery-operator/internal/manager/status/catalogue"
)

// Result is the outcome of a check.
type Result string

// The outcomes of a check.
const (
	Passed  Result = "ok"
	Warning Result = "warning"
	Failed  Result = "failed"
	Skipped Result = "skipped"
)

// Finding is one result of a check.
type Finding struct {
	Check   string `json:"check"`
	Result  Result `json:"result"`
	Object  string `json:"object,omitempty"`
	Message string `json:"message"`
	Remedy  string `json:"remedy,omitempty"`
}

// Diagnosis holds the findings of all checks.
type Diagnosis struct {
	Findings []Finding `json:"findings"`
}

// findings collects the results of one check.
type findings []Finding

func (f *findings) add(finding Finding) {
	if !slices.Contains(*f, finding) {
		*f = append(*f, finding)
	}
}

func (f *findings) fail(object, message, remedy string) {
	f.add(Finding{Result: Failed, Object: object, Message: message, Remedy: remedy})
}

func (f *findings) warn(object, message, remedy string) {
	f.add(Finding{Result: Warning, Object: object, Message: message, Remedy: remedy})
}

// reporterFor returns fail for an Error, and otherwise warn.
func (f *findings) reporterFor(severity catalogue.Severity) func(object, message, remedy string) {
	if severity >= catalogue.Error {
		return f.fail
	}
	return f.warn
}

// skip records each gap, and reports whether there is one.
func (f *findings) skip(gaps ...installation.Gap) bool {
	gaps = slices.DeleteFunc(gaps, func(gap installation.Gap) bool { return gap == "" })
	for _, gap := range gaps {
		f.add(Finding{Result: Skipped, Message: "Not checked, because " + string(gap) + "."})
	}
	return len(gaps) > 0
}

// describe names an object, such as "Service minecraft/edge".
func describe(kind string, object metav1.Object) string {
	return named(kind, object.GetNamespace(), object.GetName())
}

func named(kind, namespace, name string) string {
	return kind + " " + strings.TrimPrefix(namespace+"/"+name, "/")
}

// sentence ends a quoted message with a full stop, unless that would become part of a command's last argument.
func sentence(text string) string {
	if at := strings.LastIndex(text, "kubectl "); at >= 0 && !strings.Contains(text[at:], ". ") {
		return text
	}
	return strings.TrimRight(text, ". \n") + "."
}

// some joins the first few items.
func some(items []string) string { return shorten.Join(items, 4) }

func (d Diagnosis) count(result Result) int {
	count := 0
	for _, finding := range d.Findings {
		if finding.Result == result {
			count++
		}
	}
	return count
}

// Text returns the findings for people.
func (d Diagnosis) Text(colours terminal.Colours) string {
	const indent = "                       "
	paint := map[Result]func(string) string{Passed: colours.Green, Warning: colours.Yellow, Failed: colours.Red, Skipped: colours.Yellow}
	var text strings.Builder
	for _, finding := range d.Findings {
		lines := slices.DeleteFunc([]string{finding.Object, finding.Message, finding.Remedy}, func(line string) bool { return line == "" })
		for i := range lines {
			lines[i] = terminal.Clean(lines[i])
		}
		fmt.Fprintf(&text, "%s%-14s%s\n", paint[finding.Result](fmt.Sprintf("%-9s", finding.Result)), finding.Check, strings.Join(lines, "\n"+indent))
	}
	fmt.Fprintf(&text, "\nFailed: %d, warnings: %d, skipped: %d.\n", d.count(Failed), d.count(Warning), d.count(Skipped))
	return text.String()
}
