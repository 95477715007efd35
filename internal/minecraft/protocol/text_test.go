// SPDX-License-Identifier: Apache-2.0

package protocol

import (
	"bytes"
	"errors"
	"strings"
	"syscall"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/google/go-cmp/cmp"
)

var sampleTexts = map[string]Text{
	"empty":     {},
	"plain":     Plain("Welcome"),
	"non-ASCII": Plain("nul \x00, umlaut ü, euro €, skull 💀"),
	"coloured":  {Text: "red", Color: "red", Format: Bold | Underlined},
	"unbolded":  {Text: "[Admin]", Format: Bold, Extra: []Text{{Text: " Ada", Without: Bold}}},
	"clickable": {Text: "here", Click: Click{Action: RunCommand, Value: "/cloud list"}, Hover: &Text{Text: "two servers"}},
	"link":      {Text: "site", Click: Click{Action: OpenURL, Value: "https://example.test"}},
	"nested":    {Text: "a", Extra: []Text{Plain("b"), {Text: "c", Color: "#00ff00", Extra: []Text{Plain("d")}}}},
	"translated": {
		Translate: "spawnery.join.full", Fallback: "%s is full.",
		With: []Text{{Text: "Lobby", Color: "gold"}},
	},
}

func TestTextRoundTripInJSONAndNBT(t *testing.T) {
	for name, want := range sampleTexts {
		for _, protocol := range []int32{766, 769, 770, 777} {
			fromJSON, err := ParseTextJSON(want.JSON(protocol))
			if diff := cmp.Diff(want, fromJSON); diff != "" || err != nil {
				t.Errorf("%s as JSON, protocol %d: error = %v, diff (-want +got):\n%s", name, protocol, err, diff)
			}
			fromNBT, rest, err := ParseTextNBT(append(want.NBT(protocol), 0x77))
			if diff := cmp.Diff(want, fromNBT); diff != "" || err != nil || !bytes.Equal(rest, []byte{0x77}) {
				t.Errorf("%s as NBT, protocol %d: error = %v, rest = %x, diff (-want +got):\n%s", name, protocol, err, rest, diff)
			}
		}
	}
}

func TestTextEncodingDependsOnVersion(t *testing.T) {
	text := sampleTexts["clickable"]
	for protocol, want := range map[int32]string{
		769: `{"clickEvent":{"action":"run_command","value":"/cloud list"},"hoverEvent":{"action":"show_text","contents":{"text":"two servers"}},"text":"here"}`,
		770: `{"click_event":{"action":"run_command","command":"/cloud list"},"hover_event":{"action":"show_text","value":{"text":"two servers"}},"text":"here"}`,
	} {
		if got := text.JSON(protocol); got != want {
			t.Errorf("JSON(%d):\n got %s\nwant %s", protocol, got, want)
		}
	}
	if got, want := Plain("a").NBT(777), []byte("\x0a\x08\x00\x04text\x00\x01a\x00"); !bytes.Equal(got, want) {
		t.Errorf("NBT() = %q, want %q", got, want)
	}
}

func TestParseTextJSONAcceptsAllComponentForms(t *testing.T) {
	for name, tc := range map[string]struct{ json, want string }{
		"a bare string":           {`"Server closed"`, "Server closed"},
		"a list":                  {`["one ",{"text":"two"},3,true]`, "one two3true"},
		"a key without arguments": {`{"translate":"multiplayer.disconnect.kicked"}`, "multiplayer.disconnect.kicked"},
		"a key with arguments":    {`{"translate":"x.y","with":["a",{"text":"b"}]}`, "x.y a b"},
		"a fallback":              {`{"translate":"x","fallback":"%2$s and %s, %s: 100%% %d %9$s","with":["a","b"]}`, "b and a, b: 100% %d "},
		"a keybind":               {`{"keybind":"key.jump"}`, "key.jump"},
		"unsupported events":      {`{"text":"t","hoverEvent":{"action":"show_item","contents":"minecraft:stone"},"clickEvent":{"action":"change_page","value":"2"}}`, "t"},
		"null":                    {`null`, ""},
		"the old form of a hover": {`{"text":"t","hoverEvent":{"action":"show_text","value":"v"}}`, "t"},
	} {
		t.Run(name, func(t *testing.T) {
			text, err := ParseTextJSON(tc.json)
			if err != nil || text.String() != tc.want {
				t.Fatalf("text = %q, %v, want %q", text.String(), err, tc.want)
			}
		})
	}
}

func TestMixedNBTListsAreUnwrapped(t *testing.T) {
	wrapped := appendNBT(nil, map[string]any{"text": "a", "extra": []any{
		map[string]any{"": "b"}, map[string]any{"text": "c"},
	}})
	text, _, err := ParseTextNBT(wrapped)
	if err != nil || text.String() != "abc" {
		t.Fatalf("text = %q, %v, want abc", text.String(), err)
	}
}

func TestMalformedAndOversizedTextsAreRejected(t *testing.T) {
	deep := strings.Repeat(`{"extra":[`, 200) + `"x"` + strings.Repeat(`]}`, 200)
	many := `[` + strings.Repeat(`"x",`, 5000) + `"x"]`
	for name, s := range map[string]string{"deep": deep, "many": many, "invalid JSON": `{`, "long": `"` + strings.Repeat("x", 1<<20) + `"`} {
		if _, err := ParseTextJSON(s); !errors.Is(err, ErrMalformed) {
			t.Errorf("%s: ParseTextJSON() = %v, want ErrMalformed", name, err)
		}
	}
	nested := bytes.Repeat([]byte{tagList, 0, 0, 0, 1}, 200)
	for name, b := range map[string][]byte{
		"empty input":          nil,
		"an unknown tag":       {13},
		"a deep list":          append([]byte{tagList}, nested...),
		"a wrong list length":  {tagList, tagByte, 0x7f, 0xff, 0xff, 0xff},
		"a list of end tags":   {tagList, tagEnd, 0, 0, 0, 9},
		"a truncated compound": {tagCompound, tagString, 0, 1},
		"too many values":      append([]byte{tagByteArray, 0, 0x10, 0, 1}, make([]byte, 1<<20+1)...),
	} {
		if _, _, err := ParseTextNBT(b); !errors.Is(err, ErrMalformed) {
			t.Errorf("%s: ParseTextNBT() = %v, want ErrMalformed", name, err)
		}
	}
}

func TestFallbackThatRepeatsItsArgumentsStaysSmall(t *testing.T) {
	bomb := Plain("x")
	for range 40 {
		bomb = Text{Translate: "t", Fallback: "%1$s%1$s", With: []Text{bomb}}
	}
	if n := len(bomb.String()); n > maxTextParts {
		t.Fatalf("len(String()) = %d, want at most %d", n, maxTextParts)
	}
}

func TestDisconnectRoundTripInEveryState(t *testing.T) {
	for _, state := range []State{StateLogin, StateConfiguration, StatePlay} {
		reason := sampleTexts["translated"]
		got, err := ParseDisconnect(state, DisconnectPayload(state, 769, reason))
		if diff := cmp.Diff(reason, got); diff != "" || err != nil {
			t.Errorf("%s: error = %v, diff (-want +got):\n%s", state, err, diff)
		}
	}
}

func TestSystemChatKeepsPosition(t *testing.T) {
	for _, position := range []ChatPosition{InChat, InActionBar} {
		text, got, err := ParseSystemChat(SystemChatPayload(775, Plain("hi"), position))
		if err != nil || got != position || text.String() != "hi" {
			t.Errorf("ParseSystemChat() = %v, %v, %v, want hi at position %v", text, got, err, position)
		}
	}
}

func FuzzParseTextJSON(f *testing.F) {
	for _, text := range sampleTexts {
		f.Add(text.JSON(769))
		f.Add(text.JSON(777))
	}
	f.Add(`["a",1,true,null,{"translate":"x","with":[[]]}]`)
	f.Fuzz(func(t *testing.T, s string) {
		text, err := ParseTextJSON(s)
		if err == nil {
			assertStable(t, text)
		}
	})
}

func FuzzParseTextNBT(f *testing.F) {
	for _, text := range sampleTexts {
		f.Add(text.NBT(769))
		f.Add(text.NBT(777))
	}
	f.Add([]byte{tagList, tagCompound, 0, 0, 0, 2, tagEnd, tagEnd})
	f.Fuzz(func(t *testing.T, b []byte) {
		text, _, err := ParseTextNBT(b)
		if err == nil {
			assertStable(t, text)
		}
	})
}

// assertStable checks that a parsed text keeps its content in an NBT round trip.
func assertStable(t *testing.T, text Text) {
	t.Helper()
	_ = text.String()
	again, _, err := ParseTextNBT(text.NBT(777))
	if err != nil && !errors.Is(err, ErrMalformed) {
		t.Fatal(err)
	}
	if err == nil && again.String() != text.String() {
		t.Fatalf("round trip of %q = %q", text.String(), again.String())
	}
}

// usedCPU returns the CPU time of this process. Unlike real time, it does not grow while other
// programs run.
func usedCPU(t *testing.T) time.Duration {
	t.Helper()
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		t.Fatal(err)
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

func TestStringIsLimitedInSizeAndTime(t *testing.T) {
	large := strings.Repeat("é", 100_000)
	tests := map[string]Text{
		"a large text":              Plain(large),
		"a repeated argument":       {Translate: "x", Fallback: strings.Repeat("%1$s", 60_000), With: []Text{Plain(large)}},
		"only percent signs":        {Translate: "x", Fallback: strings.Repeat("%", 260_001)},
		"unterminated placeholders": {Translate: "x", Fallback: strings.Repeat("%1", 130_000) + "$s"},
		"nested empty arguments": {Translate: "x", Fallback: strings.Repeat("%1$s", 60_000), With: []Text{
			{Translate: "x", Fallback: strings.Repeat("%1$s", 60_000), With: []Text{{}}},
		}},
	}
	for name, text := range tests {
		t.Run(name, func(t *testing.T) {
			before := usedCPU(t)
			plain := text.String()
			if len(plain) > maxPlainBytes || !utf8.ValidString(plain) {
				t.Errorf("String() has %d bytes and valid UTF-8 = %t, want valid UTF-8 within the size limit", len(plain), utf8.ValidString(plain))
			}
			if used := usedCPU(t) - before; used > 2*time.Second {
				t.Errorf("String() used %s of CPU time, want at most 2s", used)
			}
		})
	}
}
