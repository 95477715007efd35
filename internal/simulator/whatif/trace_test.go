// SPDX-License-Identifier: Apache-2.0

package whatif

import (
	"encoding/binary"
	"strings"
	"testing"
	"time"
	"unicode/utf16"

	"github.com/google/go-cmp/cmp"
)

func at(hour, minute int) time.Time {
	return friday.Add(time.Duration(hour)*time.Hour + time.Duration(minute)*time.Minute)
}

func TestReadTrace(t *testing.T) {
	for name, row := range map[string]struct {
		text string
		want Trace
	}{
		"clock past midnight": {"time,players\n23:30,4\n00:30,5\n", Trace{Counts: []Count{{at(23, 30), 4}, {at(24, 30), 5}}}},
		"clock with seconds":  {"time,players\n10:00:30,4\n10:01:00,5\n", Trace{Counts: []Count{{at(10, 0).Add(30 * time.Second), 4}, {at(10, 1), 5}}}},
		"date and clock":      {"time,players\n2026-09-18 10:00,4\n2026-09-18 11:00,5\n", Trace{Counts: []Count{{at(10, 0), 4}, {at(11, 0), 5}}}},
		"RFC 3339":            {"time,players\n2026-09-18T10:00:00Z,4\n2026-09-18T11:00:00Z,5\n", Trace{Zoned: true, Counts: []Count{{at(10, 0), 4}, {at(11, 0), 5}}}},
		"seconds":             {"time,players\n0,4\n60,5\n", Trace{Counts: []Count{{at(0, 0), 4}, {at(0, 1), 5}}}},
		"Unix time":           {"time,players\n1789718400,4\n1789718460,5\n", Trace{Zoned: true, Counts: []Count{{at(8, 0), 4}, {at(8, 1), 5}}}},
		"joins and leaves": {
			"time,joins,leaves\n10:00,5,0\n10:05,2,7\n",
			Trace{Flows: []Flow{{at(10, 0), 5, 0}, {at(10, 5), 2, 7}}},
		},
		"comments, blanks and a byte-order mark": {"\ufeffTime, Players\n# an evening\n\n10:00, 4\n11:00, 5\n", Trace{Counts: []Count{{at(10, 0), 4}, {at(11, 0), 5}}}},
	} {
		t.Run(name, func(t *testing.T) {
			trace, err := ReadTrace("evening.csv", []byte(row.text), TraceOptions{})
			if err != nil {
				t.Fatal(err)
			}
			row.want.Name = "trace evening.csv"
			if diff := cmp.Diff(&row.want, trace); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

// utf16LE encodes a text as UTF-16, the encoding of Grafana's export for Excel.
func utf16LE(text string) string {
	var encoded []byte
	for _, unit := range utf16.Encode([]rune("\ufeff" + text)) {
		encoded = binary.LittleEndian.AppendUint16(encoded, unit)
	}
	return string(encoded)
}

func readTrace(t *testing.T, text string, options TraceOptions) *Trace {
	t.Helper()
	trace, err := ReadTrace("evening.csv", []byte(text), options)
	if err != nil {
		t.Fatal(err)
	}
	return trace
}

func wantCounts(t *testing.T, trace *Trace, want ...Count) {
	t.Helper()
	if diff := cmp.Diff(want, trace.Counts); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

// A trace has only ASCII until its first count with a thousands separator, which can be anywhere.
func TestTheWholeTraceDecidesItsEncoding(t *testing.T) {
	for encoding, space := range map[string]string{"UTF-8": "\u00a0", "Windows-1252": "\xa0"} {
		t.Run(encoding, func(t *testing.T) {
			text := "time;players\n17:00;35\n" + strings.Repeat("\n", 2000) + "18:00;1" + space + "080\n"
			wantCounts(t, readTrace(t, text, TraceOptions{}), Count{at(17, 0), 35}, Count{at(18, 0), 1080})
		})
	}
}

func TestReadTraceAcceptsSpreadsheetAndGrafanaExports(t *testing.T) {
	const series = `evening.csv:1: column "sum(spawnery_proxy_players)" is read as the number of players`
	for name, row := range map[string]struct{ text, notes string }{
		"semicolons":              {"time;players\n17:00;35\n18:00;80\n", ""},
		"tabs with an empty cell": {"time\tremark\tplayers\n17:00\t\t35\n18:00\tfull\t80\n", ""},
		"bars":                    {"time | players\n17:00 | 35\n18:00 | 80\n", ""},
		"a BOM and quotes":        {"\ufeff\"Time\",\"players\"\n\"17:00\",\"35\"\n18:00,80\n", ""},
		"CR line ends":            {"time,players\r17:00,35\r18:00,80\r", ""},
		"Windows-1252":            {"Gr\xf6\xdfe\ntime;players\n17:00;35\xa0\n18:00;80\n", ""},
		"other columns and order": {"remark,Players ,tps,Timestamp\n\"a, b\",35,20,17:00\n,80,19.5,18:00\n", ""},
		"trailing separators":     {"time,players,\n17:00,35,\n18:00,80,,\n,\n   \n", ""},
		"titles and details":      {"The \"big\" evening;\nDate;2026-09-19\n;\ntime;players\n17:00;35\n18:00;80\n", ""},
		"a Markdown code block":   {"```csv\ntime,players\n17:00,35\n18:00,80\n```\n", ""},
		"two exports in one file": {"time,players\n17:00,35\ntime,players\n18:00,80\n", ""},
		"a column for the date":   {"Date,Time,Players\n2026-09-18,17:00,35\n2026-09-18,18:00,80\n", ""},
		"many comments":           {strings.Repeat("# a comment\n", 2*headerLines) + "time,players\n17:00,35\n18:00,80\n", ""},
		"units and totals": {
			"time,players\nhh:mm,-\n17:00,35\n18:00,80\nTotal,115\n",
			"evening.csv:2: this row has no time and no number, and is skipped\n" + `evening.csv:5: the row "Total" is skipped`,
		},
		"gaps": {
			"time,players\n17:00,35\n17:10,\n17:20,NaN\n17:30,#N/A\n18:00,80\n",
			"evening.csv:3: skipped 3 rows without a number, beginning here; write 0 where the network was empty",
		},
		"newest first": {
			"time,players\n2026-09-18 19:00,\n2026-09-18 18:00,80\n2026-09-18 17:00,35\n",
			"evening.csv:2: skipped 1 row without a number, beginning here; write 0 where the network was empty",
		},
		"counts and flows": {
			"time,joins,leaves,players\n17:00,1,1,35\n18:00,1,1,80\n", "evening.csv:1: the players column is used, and joins and leaves are ignored",
		},
		"Grafana":              {"\"Time\",\"sum(spawnery_proxy_players)\"\r\n2026-09-18 17:00:00,35\r\n2026-09-18 18:00:00,80.0", series},
		"Grafana, unformatted": {"\"Time\",\"sum(spawnery_proxy_players)\"\r\n1789750800000,35.25\r\n1789754400000,79.66666666666667", series},
		"Grafana for Excel":    {utf16LE("\"Time\"\t\"sum(spawnery_proxy_players)\"\r\n2026-09-18 17:00:00\t35\r\n2026-09-18 18:00:00\t80"), series},
		"older Grafana for Excel": {
			"\ufeffsep=,\r\n\"Time\",\"players\"\r\n2026-09-18 17:00:00,35\r\n2026-09-18 18:00:00,80\r\n\r\n", "",
		},
	} {
		t.Run(name, func(t *testing.T) {
			trace := readTrace(t, row.text, TraceOptions{})
			wantCounts(t, trace, Count{at(17, 0), 35}, Count{at(18, 0), 80})
			if got := strings.Join(trace.Notes, "\n"); got != row.notes {
				t.Errorf("notes:\n%s\nwant\n%s", got, row.notes)
			}
		})
	}
}

func TestReadTraceTimeFormats(t *testing.T) {
	for _, times := range [][2]string{
		{"1789750800000", "1789776000000"},
		{"1789750800000000", "1789776000000000"},
		{"1789750800000000000", "1789776000000000000"},
		{"46283.7083333333", "46284"},
		{"46283,70833", "46284"},
		{"2026-09-18 17:00:00.000", "2026-09-19"},
		{"2026-09-18 17:00:00Z", "2026-09-19 00:00 UTC"},
		{"2026-09-18T19:00:00+0200", "2026-09-18 19:00:00-05"},
		{"2026/09/18 17:00", "2026/9/19 0:00"},
		{"18.09.2026 17:00", "19.09.26, 00:00:00"},
		{"18/09/2026 17:00", "19/09/2026 00:00"},
		{"9/18/26 17:00", "9/19/26 0:00"},
		{"09/18/2026 5:00:00 pm", "9/19/2026, 12:00:00\u202fAM"},
		{"18 Sep 2026 17:00", "September 19, 2026 12:00 AM"},
		{"5:00 PM", "12:00 AM"},
	} {
		t.Run(times[0], func(t *testing.T) {
			trace := readTrace(t, "time;players\n"+times[0]+";35\n"+times[1]+";80\n", TraceOptions{})
			wantCounts(t, trace, Count{at(17, 0), 35}, Count{at(24, 0), 80})
		})
	}
}

func TestReadTraceNumberFormats(t *testing.T) {
	for _, numbers := range [][2]string{
		{"1035.0", "80.0"},
		{"1035,4", "79,5"},
		{"1.035E+03", "8.00E+01"},
		{"1\u00a0035", "+80"},
		{"1'035", "080"},
		{"1,035.00", "80"},
		{"1.035", "80,0"},
		{"1,035", "80.0"},
		{"1.035 K", "80"},
	} {
		t.Run(numbers[0], func(t *testing.T) {
			trace := readTrace(t, "time;players\n17:00;"+numbers[0]+"\n18:00;"+numbers[1]+"\n", TraceOptions{})
			wantCounts(t, trace, Count{at(17, 0), 1035}, Count{at(18, 0), 80})
		})
	}
}

func TestFractionalJoinsAndLeavesAccumulate(t *testing.T) {
	trace := readTrace(t, "leaves,time,joins\n0,17:00,0.4\n0,17:05,0.4\n1.2,17:10,0.4\n", TraceOptions{})
	if diff := cmp.Diff([]Flow{{at(17, 0), 0, 0}, {at(17, 5), 1, 0}, {at(17, 10), 0, 1}}, trace.Flows); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestAmbiguousTraceRequiresOption(t *testing.T) {
	const (
		dates      = "time,players\n09/10/2026 17:00,35\n09/10/2026 18:00,80\n"
		datesError = `evening.csv:2: "09/10/2026 17:00" is 9 October with --time-format day-first and 10 September with --time-format month-first; choose one`
		marks      = "time;players\n17:00;35\n18:00;1.035\n"
		marksError = `evening.csv:3: "1.035" is 1.035 with --decimal point and 1035 with --decimal comma; choose one`
		short      = "time,players\n0.5,35\n0.75,80\n"
		shortError = `evening.csv:3: as seconds, the times from "0.5" to "0.75" last less than a minute; ` +
			"write times like 17:00, or use --time-format spreadsheet for days or --time-format seconds"
		series      = "Time,a,b\n17:00,35,\n18:00,50,30\n"
		seriesError = `evening.csv:1: no column is named players, and the columns are ["Time" "a" "b"]; choose one with --players-column, or several to add up`
	)
	for name, row := range map[string]struct {
		text, wantError string
		options         TraceOptions
		wantLast        Count
	}{
		"day first":     {dates, datesError, TraceOptions{TimeFormat: DayFirst}, Count{at(21*24+18, 0), 80}},
		"month first":   {dates, datesError, TraceOptions{TimeFormat: MonthFirst}, Count{at(-8*24+18, 0), 80}},
		"decimal point": {marks, marksError, TraceOptions{Decimal: DecimalPoint}, Count{at(18, 0), 1}},
		"decimal comma": {marks, marksError, TraceOptions{Decimal: DecimalComma}, Count{at(18, 0), 1035}},
		"parts of days": {short, shortError, TraceOptions{TimeFormat: Spreadsheet}, Count{at(18, 0), 80}},
		"seconds":       {short, shortError, TraceOptions{TimeFormat: Seconds}, Count{friday.Add(750 * time.Millisecond), 80}},
		"one series":    {series, seriesError, TraceOptions{PlayersColumns: []string{"A"}}, Count{at(18, 0), 50}},
		"a sum":         {series, seriesError, TraceOptions{PlayersColumns: []string{"a", "b"}}, Count{at(18, 0), 80}},
		"another language": {
			"Zeit;Spieler\n17:00;35\n18:00;80\n",
			`evening.csv:1: the file begins with "Zeit;Spieler", and no line names a time column and a second column; ` +
				"add the header time,players or time,joins,leaves, or use --time-column",
			TraceOptions{TimeColumn: "Zeit"},
			Count{at(18, 0), 80},
		},
	} {
		t.Run(name, func(t *testing.T) {
			if _, err := ReadTrace("evening.csv", []byte(row.text), TraceOptions{}); err == nil || err.Error() != row.wantError {
				t.Errorf("ReadTrace() error = %v\nwant %s", err, row.wantError)
			}
			counts := readTrace(t, row.text, row.options).Counts
			if diff := cmp.Diff(row.wantLast, counts[1]); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

func TestGuessedTimeAddsNote(t *testing.T) {
	for _, row := range []struct {
		first, second, note string
		length              time.Duration
	}{
		{"46283.5", "46283.75", `2: "46283.5" is read as the spreadsheet date 2026-09-18 12:00:00; --time-format seconds reads it as seconds`, 6 * time.Hour},
		{"46200", "46500", `2: "46200" is read as seconds; --time-format spreadsheet reads it as a date`, 5 * time.Minute},
		{"18:00", "17:00", `3: "17:00" is read as a time of the next day; if it is not, sort the rows or add dates`, 23 * time.Hour},
	} {
		trace := readTrace(t, "time,players\n"+row.first+",1\n"+row.second+",2\n", TraceOptions{})
		from, to := trace.span()
		if diff := cmp.Diff([]string{"evening.csv:" + row.note}, trace.Notes); diff != "" || to.Sub(from) != row.length {
			t.Errorf("trace length = %s, want %s; notes (-want +got):\n%s", to.Sub(from), row.length, diff)
		}
	}
}

func TestInvalidTraceErrorNamesLine(t *testing.T) {
	const (
		counts   = "time,players\n10:00,4\n"
		dated    = "time,players\n2026-09-18 10:00,4\n"
		noNumber = " is not a number from 0 to 20000 with a decimal point; correct it, and leave out units"
		noTime   = " is not a time; write 2026-09-18T17:00:00Z, 2026-09-18 17:00, 17:00 or seconds, in the same format in all rows"
		tooShort = " a trace needs at least two rows with a time and a number"
	)
	for name, row := range map[string]struct{ text, want string }{
		"empty":      {"", " the trace is empty"},
		"a workbook": {"PK\x03\x04", " the file is a workbook or a ZIP archive; save it as text (CSV for a trace)"},
		"binary":     {utf16LE(counts)[2:], " the file is binary, or UTF-16 without a byte-order mark; save it as UTF-8 text"},
		"no header": {
			"10:00,4\n",
			`1: the file begins with "10:00,4", and no line names a time column and a second column; add the header time,players or time,joins,leaves, or use --time-column`,
		},
		"joins alone":       {"time,joins\n10:00,4\n", `1: there is no column "leaves"; the columns are ["time" "joins"]`},
		"a name twice":      {"time,players,Players\n", `1: two columns are named "players"; rename one`},
		"header alone":      {"time,players\n", tooShort},
		"one line":          {counts, tooShort},
		"only gaps":         {counts + "10:05,\n", tooShort},
		"no number":         {counts + "10:05,many\n", `3: "many"` + noNumber},
		"negative":          {counts + "10:05,-1\n", `3: "-1"` + noNumber},
		"too large":         {counts + "10:05,20001\n", `3: "20001"` + noNumber},
		"infinite":          {counts + "10:05,Inf\n", `3: "Inf"` + noNumber},
		"two decimal marks": {"time;players\n10:00;4.5\n10:05;4,5\n", `3: "4,5"` + noNumber},
		"no time":           {"time,players\nnoon,4\n13:00,4\n", `2: "noon"` + noTime},
		"an empty time":     {counts + ",5\n", `3: ""` + noTime},
		"no such day":       {"time,players\n09/30/2026 10:00,4\n09/31/2026 10:00,4\n", `3: "09/31/2026 10:00"` + noTime},
		"mixed time formats": {
			counts + "2026-09-18 11:00,5\n",
			`3: "2026-09-18 11:00" is a date without a zone, but the first row has a time without a date; use the same format in all rows`,
		},
		"not seconds":     {"time,players\n0,4\n10:00,5\n", `3: "10:00" is not a number of 0 or more; write all times in the format of the first row`},
		"digits of dates": {"time,players\n202609181700,4\n202609181800,5\n", `2: "202609181700" is too large for a time; write Unix time or a date like 2026-09-18 17:00`},
		"backwards": {
			dated + "2026-09-18 09:00,4\n",
			`3: time "2026-09-18 09:00" is before that of line 2; sort the rows, or export UTC or Unix time if the clocks went back`,
		},
		"clocks backwards":         {counts + "09:00,4\n08:00,4\n", `3: "09:00" and all later times go backwards; put the oldest row first, or add dates`},
		"the same time":            {counts + "10:00,4\n", `3: time "10:00" is the same as in line 2; keep one row for each time`},
		"too long":                 {dated + "2027-09-18 09:00,4\n", `3: time "2027-09-18 09:00" is more than 31 days after the first; shorten the trace`},
		"a field too many":         {"title\ntime,players,\n10:00,4,5\n", `3: "5" has no column in the header; name its column, or put quotes around a value that contains ','`},
		"a quote":                  {"time,players\n10:00,\"4\n11:00,5\n", `2: extraneous or missing " in quoted-field; put quotes around a whole cell or remove them`},
		"a gap in flows":           {"time,joins,leaves\n10:00,2,0\n10:05,,1\n", `3: "" is not a number of joins or leaves; write 0 for none`},
		"more leaves than players": {"time,joins,leaves\n10:00,2,0\n10:05,0,3\n", "3: 3 players leave, but only 2 are online; add the players who were online at the start to the first row's joins"},
		"too many":                 {"time,joins,leaves\n10:00,20000,0\n10:05,1,0\n", "3: 20001 players are online, and the limit is 20000; check the joins and leaves up to here"},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := ReadTrace("evening.csv", []byte(row.text), TraceOptions{})
			if want := "evening.csv:" + row.want; err == nil || err.Error() != want {
				t.Errorf("ReadTrace() error = %v\nwant %s", err, want)
			}
		})
	}
}

func FuzzReadTrace(f *testing.F) {
	for _, text := range []string{
		"time,players\n23:30,4\n00:30,5\n", "time,joins,leaves\n0,5,0\n60.5,2,7\n", "time,players\n1789718400,4\n1789718460,5\n",
		"time,players\n2026-09-18T10:00:00+02:00,4\n2026-09-18T10:00:00Z,5\n", "time,players\n1e300,1\n", "\"\n", "time,players\n0001-01-01 00:00,1\n9999-01-01 00:00,1\n",
		"sep=;\nDate;Time;Value\n18.09.26;5:00 pm;1.035,5\n18.09.26;6:00 pm;1,2 K\nTotal;;3\n", "time\tplayers\n46283,5\t1\n46284\t\n46285\t1e2\n",
	} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		trace, err := ReadTrace("evening.csv", []byte(text), TraceOptions{})
		if err != nil {
			if !strings.HasPrefix(err.Error(), "evening.csv:") {
				t.Errorf("%q does not name the file", err)
			}
			return
		}
		from, to := trace.span()
		if !to.After(from) || to.Sub(from) > maxTraceLength+time.Hour {
			t.Errorf("span() = %s to %s, want a positive length within the limit", from, to)
		}
		for i := range trace.Counts[min(1, len(trace.Counts)):] {
			if !trace.Counts[i+1].At.After(trace.Counts[i].At) {
				t.Errorf("the time in line %d is not after the previous time", i+2)
			}
		}
	})
}
