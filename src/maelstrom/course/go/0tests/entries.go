package tests

import (
	inspect "course/0inspect"

	"fmt"
	"reflect"
	"strconv"
	"strings"
)

// firstValue is FIRST_VALUE of scenes/traffic/values.ts.
const firstValue = 731900000

// command stands in a message until number replaces it.
type command struct{ value interface{} }

// entry tells entries apart. The tests start the same command many times.
type entry struct {
	index, term int64
	command     string
}

var (
	values   = map[entry]int{}
	appliers = map[uintptr]link{}
)

func init() { inspect.Command = func(value interface{}) interface{} { return command{value} } }

func commandText(value interface{}) string {
	if number, isNumber := value.(int); isNumber {
		return strconv.Itoa(number)
	}
	return fmt.Sprintf("%.24v", value)
}

// numberIn adds up the fields whose names contain both parts.
func numberIn(body fields, first, second string) (sum int64) {
	for field, value := range body {
		name := strings.Replace(strings.ToLower(field), "idx", "index", 1)
		if number, isNumber := value.(int64); isNumber && strings.Contains(name, first) && strings.Contains(name, second) {
			sum += number
		}
	}
	return sum
}

// numbered replaces each command in a message by a value that the diagnosis can follow, as it follows the writes of a scene.
func numbered(value interface{}, place entry, from int) interface{} {
	switch content := value.(type) {
	case fields:
		place.index, place.term = place.index+numberIn(content, "pre", "index"), numberIn(content, "term", "")
		for name, one := range content {
			content[name] = numbered(one, place, from)
		}
	case []interface{}:
		for at, one := range content {
			content[at] = numbered(one, entry{index: place.index + int64(at) + 1}, from)
		}
	case command:
		place.command = commandText(content.value)
		if values[place] == 0 {
			values[place] = firstValue + len(values) + 1
			record("entry", fields{"from": from, "value": values[place], "index": place.index, "command": place.command})
		}
		return values[place]
	}
	return value
}

// Applied notes an ApplyMsg that the tester has received.
func Applied(applyCh, message interface{}) {
	if room <= 0 {
		return
	}
	node, isKnown := appliers[reflect.ValueOf(applyCh).Pointer()]
	shown := inspect.Fields(message)
	if applied, hasCommand := shown["command"].(command); hasCommand && isKnown && node.start == starts[node.from] {
		record("applied", fields{"from": node.from, "index": shown["commandIndex"], "command": commandText(applied.value)})
	}
}
