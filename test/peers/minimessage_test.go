// SPDX-License-Identifier: Apache-2.0

//go:build peers

package peers

import (
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
)

// motds were written for this test, in the styles of public proxy configurations.
var motds = []string{
	"<#1aa7d8>A Minecraft network",
	"<gradient:#ff8800:#ffee00><b>Friday Games</b></gradient>",
	"<bold><gradient:#5e4fa2:#f79459>Copper Valley</gradient></bold> <dark_gray>[<gray>1.21<dark_gray>]\n<green>Survival is open!",
	"<rainbow>Welcome to the build server</rainbow><newline><gray>Plots, contests and more",
	"            <aqua><bold>SKY</bold><white><bold>HARBOR</bold> <grey>| <yellow>1.20.5-26.1<br>   <red>❤ <gold>Season 4 <red>❤",
	"<color:#ff8800>Friday</color> Games <c:gold>tonight</c> at <colour:dark_grey>eight</colour>",
	"<b><gradient:red:gold:yellow:green:aqua:blue:light_purple>EVERY COLOUR NETWORK</gradient><!b> <i>since 2014",
	"<dark_gray><st>        </st><reset> <gradient:#00C9FF:#92FE9D><b>Tidepool</b></gradient> <dark_gray><st>        ",
	"<obf>ii</obf> <gradient:#F00000:#DC281E><bold>HARDCORE</bold></gradient> <obfuscated>ii</obfuscated>",
	"<gradient:green:blue:0.4>A shifted gradient</gradient> <gradient:#ff0000:#00ff00:#0000ff:-0.7>and a reversed one</gradient>",
	"<rainbow:!>Backwards</rainbow> <rainbow:3>shifted</rainbow> <rainbow:!14>and both at once</rainbow>",
	"<gradient:#ffd700:#ff4500>⚔ Königreich der Türme ⚔</gradient>\n<gray>Größer, schöner, täglich geöffnet",
	"<gradient:#a8ff78:#78ffd6>🌲 森の生活サーバー 🌲</gradient><br><#cccccc>初心者歓迎",
	"<gradient:#8e2de2:#4a00e0><b>ᴍᴏᴏɴꜰᴀʟʟ</b> <white>»</white> ʟɪꜰᴇꜱᴛᴇᴀʟ</gradient>",
	"<gradient:#ff5f6d:#ffc371>The first line<newline>continues on the second</gradient>",
	"<#FB0000>R<#FC3300>e<#FC6600>d<#FD9900>s<#FDCC00>t<#FEFF00>o<#AAFF00>n<#55FF00>e",
	"<b><color:#54DAF4>I</color><color:#54A0D7>c</color><color:#545EB6>e</color></b> <color:gray>Boat racing",
	"<red><bold>MAINTENANCE</bold></red> <dark_gray>-</dark_gray> <gray>back at <underlined>18:00 UTC</underlined></gray>",
	"<yellow><<< <gold><u>Summer event</u></gold> >>></yellow> <light_purple>We <3 you",
	`<gray>Type <white>/join \<game></white> to play \\o/`,
	"<gradient>From white to black</gradient> <gradient:gold:gold>X</gradient> <gradient:aqua:blue>Y</gradient>",
	"<GOLD><BOLD>Loud</BOLD></GOLD> <Gradient:#00FF87:#60EFFF>Mixed Case</Gradient>",
	"<italic><gray>A quiet place <!italic>for friends</!italic> and family</gray></italic>",
	"<bold><green>Towny <bold:false>with an economy</bold> and wars</green></bold> <em>(beta)</em>",
	"<gradient:#1d976c:#93f9b9>Green <rainbow>party</rainbow> fields <gradient:red:blue>and more</gradient> fields</gradient>",
	"<blue>Outer <gradient:#ee9ca7:#ffdde1><i>inner</gradient> outer again<reset> plain",
	"<gradient:'#f12711':\"#f5af19\">Выживание без вайпов</gradient><br/><dark_aqua>Заходи играть!",
	"<click:open_url:'https://example.org/'><hover:show_text:'<green>Open'><aqua><u>example.org</u></aqua></hover></click> <gray>store",
	"<shadow:#000000ff><font:uniform><gradient:#e0eafc:#cfdef3><strikethrough>Old</strikethrough> New map</gradient></font></shadow>",
	"<gradient:dark_purple:light_purple:dark_purple:1><b>▌▌▌ ENDER REALMS ▌▌▌\n<reset><#7f8c8d>Skyblock • Prison • <b>Duels</bold>",
}

// randomMOTDs nests and closes tags in any order.
func randomMOTDs(random *rand.Rand, count int) []string {
	pieces := []string{
		"<b>", "</b>", "<!b>", "<i>", "</i>", "<red>", "</red>", "</color>", "</gradient>", "</rainbow>", "<reset>", "<br>",
		"a", "two words", "é🎮", "a text that is a little longer", `\<`, " < ", "<unknown>",
	}
	color := func() string { return protocol.RGB(random.IntN(1 << 24)).String() }
	texts := make([]string, count)
	for i := range texts {
		for range 3 + random.IntN(15) {
			choices := append([]string{
				"<color:" + color() + ">",
				fmt.Sprintf("<gradient:%s:%s>", color(), color()),
				fmt.Sprintf("<gradient:%s:gold:%s:%.2f>", color(), color(), 2*random.Float64()-1),
				fmt.Sprintf("<rainbow:%s%d>", []string{"", "!"}[random.IntN(2)], random.IntN(12)),
			}, pieces...)
			texts[i] += choices[random.IntN(len(choices))]
		}
		texts[i] += "end"
	}
	return texts
}

func TestMOTDsLookAsInMiniMessage(t *testing.T) {
	const seed = 1
	texts := append(randomMOTDs(rand.New(rand.NewPCG(seed, 0)), 2000), motds...)
	want := miniMessage(t, texts)
	if len(want) != len(texts) {
		t.Fatalf("MiniMessage has described %d texts of %d", len(want), len(texts))
	}
	for i, text := range texts {
		if diff := cmp.Diff(strings.Split(want[i], ";"), characters(t, text)); diff != "" {
			t.Errorf("%q, with seed %d (-MiniMessage +ours):\n%s", text, seed, diff)
		}
	}
}

// miniMessage returns the lines that minimessage/Characters.java prints.
func miniMessage(t *testing.T, texts []string) []string {
	t.Helper()
	libraries := filepath.Join(t.TempDir(), "classpath")
	resolve := exec.CommandContext(t.Context(), filepath.Join(project, "hack/mvn.sh"),
		"-f", "minimessage", "dependency:build-classpath", "-Dmdep.outputFile="+libraries)
	if out, err := resolve.CombinedOutput(); err != nil {
		t.Fatalf("resolving MiniMessage: %v\n%s", err, out)
	}
	classpath, err := os.ReadFile(libraries)
	must(t, err)
	java := exec.CommandContext(t.Context(), filepath.Join(javaFolder(t), "java"),
		"-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", string(classpath), "minimessage/Characters.java")
	java.Stdin, java.Stderr = strings.NewReader(strings.Join(texts, "\x00")), t.Output()
	out, err := java.Output()
	must(t, err)
	return strings.Split(strings.TrimSuffix(string(out), "\n"), "\n")
}

// characters describes the JSON that clients of 1.21.4 and 1.8 get, in the format of Characters.java.
func characters(t *testing.T, markup string) []string {
	t.Helper()
	parts := func(client int32) []protocol.Text {
		text, err := protocol.ParseTextJSON(messages.Markup(markup).JSON(client))
		must(t, err)
		return append([]protocol.Text{text}, text.Extra...)
	}
	var described []string
	old := parts(47)
	for i, part := range parts(769) {
		if rgb, ok := protocol.ParseColor(part.Color); ok {
			part.Color = rgb.String()
		}
		for _, character := range part.Text {
			described = append(described, fmt.Sprintf("%U %s %s %05b", character, part.Color, old[i].Color, part.Format))
		}
	}
	return described
}
