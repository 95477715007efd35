// SPDX-License-Identifier: Apache-2.0

// Package auditlog reads the audit log of an API server.
package auditlog

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	auditv1 "k8s.io/apiserver/pkg/apis/audit/v1"
	"k8s.io/utils/ptr"
)

// podNameKey is the key of a user attribute. Its value is the name of the pod to which the user's
// token is bound.
const podNameKey = "authentication.kubernetes.io/pod-name"

// Call is one request in the audit log.
type Call struct {
	// User is the sender of the request. With impersonation, it is the impersonated user.
	User string
	// Pod is the pod that the user's token is bound to, if any.
	Pod       string
	Verb, URI string
	// These fields are empty in a request without a resource, such as discovery.
	Group, Resource, Subresource, Namespace, Name string
	// Code is the HTTP status of the response.
	Code int
	// Forbidden is true if authorization denied the request. Reason explains the decision.
	Forbidden bool
	Reason    string
	// PolicyFailure is the failure that an auditing admission policy reported, if any.
	PolicyFailure string
	// Body is the object or the patch, if the audit policy logs it.
	Body string
	// At is the time at which the API server received the request.
	At time.Time
}

// Read returns the calls in a log file, oldest first. It ignores an incomplete last line,
// because the API server may still be writing it.
func Read(path string) ([]Call, error) { return (&Tail{Path: path}).Next() }

// Tail reads a growing log file, and parses each line only once.
type Tail struct {
	Path string

	// offset and lines measure the part of the file that has been read.
	offset int64
	lines  int
}

// Next is like Read, but returns only the calls that it has not returned before.
func (t *Tail) Next() ([]Call, error) {
	file, err := os.Open(t.Path)
	if err != nil {
		return nil, fmt.Errorf("reading the audit log: %w", err)
	}
	defer func() { _ = file.Close() }()
	if _, err := file.Seek(t.offset, io.SeekStart); err != nil {
		return nil, fmt.Errorf("reading the audit log: %w", err)
	}

	var calls []Call
	for lines := bufio.NewReader(file); ; {
		line, err := lines.ReadBytes('\n')
		if errors.Is(err, io.EOF) {
			return calls, nil
		}
		var e auditv1.Event
		if err == nil {
			err = json.Unmarshal(line, &e)
		}
		if err != nil {
			return nil, fmt.Errorf("reading line %d of %s: %w", t.lines+1, t.Path, err)
		}
		t.offset, t.lines = t.offset+int64(len(line)), t.lines+1
		calls = append(calls, callOf(&e))
	}
}

func callOf(e *auditv1.Event) Call {
	caller := e.User
	if e.ImpersonatedUser != nil {
		caller = *e.ImpersonatedUser
	}
	object := ptr.Deref(e.ObjectRef, auditv1.ObjectReference{})
	return Call{
		User:          caller.Username,
		Pod:           strings.Join(caller.Extra[podNameKey], ""),
		Verb:          e.Verb,
		URI:           e.RequestURI,
		Group:         object.APIGroup,
		Resource:      object.Resource,
		Subresource:   object.Subresource,
		Namespace:     object.Namespace,
		Name:          object.Name,
		Code:          int(ptr.Deref(e.ResponseStatus, metav1.Status{}).Code),
		Forbidden:     e.Annotations["authorization.k8s.io/decision"] == "forbid",
		Reason:        e.Annotations["authorization.k8s.io/reason"],
		PolicyFailure: e.Annotations["validation.policy.admission.k8s.io/validation_failure"],
		Body:          string(ptr.Deref(e.RequestObject, runtime.Unknown{}).Raw),
		At:            e.RequestReceivedTimestamp.Time,
	}
}
