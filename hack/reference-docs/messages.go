// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/players/messages"
)

const messagesHead = `<!-- Generated from internal/players/messages/messages.json by make docs. -->
# Player messages

This page lists every message that a proxy shows to players. The client receives the key, the
arguments and the fallback text, so a resource pack can translate the key. To
[customize or translate the texts](../guides/localization.md), name a ConfigMap in the
ProxyGroup's ` + "`config.messages`" + `.

In a custom text, each ` + "`%s`" + ` is replaced by the next argument. Use ` + "`%1$s`" + ` and
` + "`%2$s`" + ` for the first and the second argument. A group argument is the group's
` + "`displayName`" + `. A reason argument is another message, or a text from a server.

| key | arguments | fallback |
|---|---|---|
`

func messagesPage() string {
	var page strings.Builder
	page.WriteString(messagesHead)
	for _, message := range messages.All() {
		arguments := strings.ReplaceAll(strings.Join(message.Arguments, ", "), "|", `\|`)
		fmt.Fprintf(&page, "| `%s` | %s | %s |\n", message.Key, arguments,
			strings.NewReplacer("|", `\|`, "\n", " ").Replace(message.Fallback))
	}
	return page.String()
}
