// SPDX-License-Identifier: Apache-2.0

package main

import (
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func TestAdminFlagAsksRunningProxy(t *testing.T) {
	p := newProgram(t)
	state := filepath.Join(p.dir, "state")
	ask := func() string {
		cmd := exec.CommandContext(p.ctx, proxyBinary, "--state-dir="+state, `--admin={"verb":"players"}`)
		cmd.Env = append(os.Environ(), "BE_THE_PROXY=1")
		output, _ := cmd.CombinedOutput()
		return string(output)
	}
	p.must(os.Mkdir(state, 0o700))
	if got := ask(); !strings.HasPrefix(got, "the proxy does not answer on its socket") {
		t.Errorf("without a proxy, output = %q", got)
	}
	// The second proxy finds the socket of the first.
	for _, name := range []string{"Ada", "Ben"} {
		p.start()
		p.waitForReadyz(http.StatusOK, "")
		p.join(name)
		p.eventually(name+" is listed", func() (string, bool) {
			got := ask()
			return got, strings.Contains(got, `"name":"`+name+`"`)
		})
		p.must(p.cmd.Process.Kill())
		_ = p.cmd.Wait()
	}
	if info, err := os.Stat(filepath.Join(state, "admin.sock")); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("socket = %v, %v, want mode 0600", info, err)
	}
}
