// SPDX-License-Identifier: Apache-2.0

package why

import "testing"

func TestProgressOfACopyComesFromTheLastLineOfItsLog(t *testing.T) {
	for line, want := range map[string]string{
		`{"logger":"prepare","level":0,"msg":"copying the world","before":"the change of TYPE","progress":"1.0 GiB of 10 GiB"}`: "survival-0 is " +
			"copying its world to replaced-worlds/before-update before the change of TYPE: 1.0 GiB of 10 GiB.",
		`{"logger":"prepare","level":0,"msg":"copied the world","before":"the change of TYPE"}`: "",
		"": "",
	} {
		if got := describeCopy("survival-0", []byte(line)); got != want {
			t.Errorf("%s is described as %q, want %q", line, got, want)
		}
	}
}
