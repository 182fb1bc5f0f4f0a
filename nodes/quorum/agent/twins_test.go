package main

import (
	"encoding/json"
	"slices"
	"testing"
)

const (
	withoutTwins = `{"members": [{"ordinal": 0}, {"ordinal": 1}, {"ordinal": 2}]}`
	withTwins    = `{"members": [
		{"ordinal": 0, "side": 0, "twin": 4}, {"ordinal": 1, "side": 0, "twin": 5},
		{"ordinal": 2, "side": 0}, {"ordinal": 3, "side": 1},
		{"ordinal": 4, "side": 1, "twin": 0}, {"ordinal": 5, "side": 1, "twin": 1}]}`
)

func parseNetwork(t *testing.T, document string) *network {
	t.Helper()
	var n network
	if err := json.Unmarshal([]byte(document), &n); err != nil {
		t.Fatal(err)
	}
	return &n
}

func TestATwinUsesTheKeyOfItsMember(t *testing.T) {
	var got []int
	for _, m := range parseNetwork(t, withTwins).Members {
		got = append(got, m.keyOrdinal())
	}
	if want := []int{0, 1, 2, 3, 0, 1}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestEachSideKnowsOnlyItsOwnCopies(t *testing.T) {
	for document, peers := range map[string][][]int{
		withTwins:    {{1, 2}, {0, 2}, {0, 1, 3}, {2, 4, 5}, {3, 5}, {3, 4}},
		withoutTwins: {{1, 2}, {0, 2}, {0, 1}, {0, 1, 2}}, // node 3 has left the document
	} {
		n := parseNetwork(t, document)
		for ordinal, want := range peers {
			var got []int
			for _, m := range n.peersOf(ordinal) {
				got = append(got, m.Ordinal)
			}
			if !slices.Equal(got, want) {
				t.Errorf("node %d of %d: got %v, want %v", ordinal, len(n.Members), got, want)
			}
		}
	}
}

func TestOnlyTwinsDisableDiscovery(t *testing.T) {
	for document, want := range map[string]bool{withTwins: true, withoutTwins: false} {
		args, err := discoveryArgs(t.Context(), nil, parseNetwork(t, document))
		if err != nil || slices.Contains(args, "--nodiscover") != want {
			t.Errorf("got %v, %v; want --nodiscover: %t", args, err, want)
		}
	}
}
