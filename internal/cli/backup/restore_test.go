// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"strings"
	"testing"
	"time"
)

func TestNewClaimIsNotNamedLikeThatOfAServer(t *testing.T) {
	o := restoreOptions{claim: "survival-0-data"}
	if _, err := o.parse(time.Time{}); err == nil || !strings.HasPrefix(err.Error(), `--new-claim is "survival-0-data"`) {
		t.Errorf("error = %v, want one that names the flag", err)
	}
}
