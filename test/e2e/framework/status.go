// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"encoding/json"
	"errors"
	"fmt"
	"time"
)

// LockoutLimit is how long players may be locked out before their network must report an Error.
const LockoutLimit = 5 * time.Minute

// StatusErrors returns the Errors in the output of `kubectl spawnery status -o json`, by namespace.
// Like an owner's script, it uses the documented keys and none of the plugin's types.
func StatusErrors(output []byte) (map[string][]string, error) {
	var status struct {
		Problems []struct{ Severity, Namespace, Kind, Reason string }
	}
	if err := json.Unmarshal(output, &status); err != nil {
		return nil, fmt.Errorf("reading the output of status: %w", err)
	}
	if status.Problems == nil {
		return nil, errors.New("the output of status has no list of problems")
	}
	found := map[string][]string{}
	for _, problem := range status.Problems {
		if problem.Severity == "Error" {
			found[problem.Namespace] = append(found[problem.Namespace], problem.Kind+"/"+problem.Reason)
		}
	}
	return found, nil
}
