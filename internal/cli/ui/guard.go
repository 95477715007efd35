// SPDX-License-Identifier: Apache-2.0

package ui

import (
	"crypto/subtle"
	"net/http"
	"net/netip"
	"net/url"
	"strings"
)

// maxBody is far more than any form needs.
const maxBody = 64 << 10

var securityHeaders = map[string]string{
	"Content-Security-Policy": "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; " +
		"form-action 'self'; base-uri 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types console",
	"Cache-Control":                "no-store",
	"Cross-Origin-Opener-Policy":   "same-origin",
	"Cross-Origin-Resource-Policy": "same-origin",
	"Referrer-Policy":              "same-origin",
	"X-Content-Type-Options":       "nosniff",
}

// guard passes on only the requests of the console's own pages, without the token. The token is the
// first part of the path. A cookie would not do, because a browser sends it to every port of a host,
// and so to the programs of other users.
func guard(token string, next http.Handler) http.Handler {
	next = http.MaxBytesHandler(http.StripPrefix("/"+token, next), maxBody)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		for name, value := range securityHeaders {
			w.Header().Set(name, value)
		}
		given, _, isFolder := strings.Cut(strings.TrimPrefix(r.URL.Path, "/"), "/")
		switch {
		case !isLoopback(r.Host):
			http.Error(w, "The console is available only at localhost or a loopback address.", http.StatusForbidden)
		case !isOwn(r):
			http.Error(w, "The console rejects cross-origin requests.", http.StatusForbidden)
		case subtle.ConstantTimeCompare([]byte(given), []byte(token)) != 1:
			http.Error(w, "The token is missing or wrong. Open the address that kubectl spawnery ui has printed. The token changes each time the command starts.", http.StatusForbidden)
		case !isFolder:
			http.Redirect(w, r, "/"+token+"/", http.StatusSeeOther)
		default:
			next.ServeHTTP(w, r)
		}
	})
}

// isLoopback stops DNS rebinding, in which a foreign name resolves to loopback. It allows any port,
// because ssh -L may use another.
func isLoopback(host string) bool {
	name := (&url.URL{Host: host}).Hostname()
	address, _ := netip.ParseAddr(name)
	return name == "localhost" || address.IsLoopback()
}

// isOwn reports whether a request comes from the console's origin, or opens a page in a tab.
func isOwn(r *http.Request) bool {
	if origin := r.Header.Get("Origin"); origin != "" || r.Method != http.MethodGet {
		return origin == "http://"+r.Host
	}
	site := r.Header.Get("Sec-Fetch-Site")
	return site == "" || site == "same-origin" || r.Header.Get("Sec-Fetch-Dest") == "document"
}
