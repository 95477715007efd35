// SPDX-License-Identifier: Apache-2.0

package decoding

import (
	"math"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"
)

// Parsing, comparing or printing a quantity can compute all of its digits, so 1e-999999999 would take
// hours (k8s.io/apimachinery v0.37.2, pkg/api/resource). No resource needs more than these limits.
const (
	maxQuantityLength   = 100
	maxQuantityExponent = 100
)

// acceptedTime matches the lower case of each date-time that the API server accepts. It allows any
// character before the fraction, any digits in the offset, and any text after a second t
// (k8s.io/kube-openapi at d427ff9ee9ad, pkg/validation/strfmt/time.go).
var acceptedTime = regexp.MustCompile(`^(\d{4}-\d\d-\d\dt\d\d:\d\d:\d\d)(?:[^t](\d+))?(?:z|([+-]\d\d):(\d\d))(?:t|$)`)

// Go writes a time outside of these in a form that nothing reads back.
var (
	earliestTime = time.Time{}
	latestTime   = time.Date(9999, time.December, 31, 23, 59, 59, 0, time.UTC)
)

// readTime returns a time in the form that metav1.Time reads.
func readTime(value any) (any, bool) {
	text, _ := value.(string)
	parts := acceptedTime.FindStringSubmatch(strings.ToLower(text))
	if parts == nil {
		return nil, false
	}
	instant, err := time.Parse("2006-01-02t15:04:05", parts[1]+"."+parts[2]+"0")
	if err != nil {
		return nil, false
	}
	if parts[3] != "" {
		// The pattern leaves only digits here.
		offset, _ := time.ParseDuration(parts[3] + "h" + parts[4] + "m")
		instant = instant.Add(-offset)
	}
	switch {
	case instant.Before(earliestTime):
		instant = earliestTime
	case instant.After(latestTime):
		instant = latestTime
	}
	return instant.Format(time.RFC3339Nano), true
}

// readQuantity refuses what the CRDs' pattern allows and resource.Quantity does not, such as 1e1.5.
func readQuantity(value any) (any, bool) {
	text, isText := value.(string)
	if !isText {
		return readInteger(value, reflect.TypeFor[int64]())
	}
	if len(text) > maxQuantityLength {
		return nil, false
	}
	if i := strings.IndexAny(text, "eE"); i >= 0 {
		exponent, err := strconv.ParseInt(text[i+1:], 10, 64)
		if err == nil && (exponent > maxQuantityExponent || exponent < -maxQuantityExponent) {
			return nil, false
		}
	}
	_, err := resource.ParseQuantity(text)
	return text, err == nil
}

// readInteger rounds, because the API server takes 1.0000000001 for an integer
// (k8s.io/kube-openapi at d427ff9ee9ad, pkg/validation/validate/type.go). Older API servers also ignore
// the format int32.
func readInteger(value any, goType reflect.Type) (any, bool) {
	if number, isFloat := value.(float64); isFloat && math.Abs(number) < math.MaxInt64 {
		value = int64(math.Round(number))
	}
	whole, isWhole := value.(int64)
	return whole, isWhole && !goType.OverflowInt(whole)
}
