package main

import "slices"

// keyOrdinal returns the ordinal from which the member derives its key. A twin uses the key of the member that it duplicates.
func (m member) keyOrdinal() int {
	if m.Twin == nil {
		return m.Ordinal
	}
	return min(m.Ordinal, *m.Twin)
}

// hasTwins reports whether two members share a key. Discovery would then let a node find the wrong copy.
func (n *network) hasTwins() bool {
	return slices.ContainsFunc(n.Members, func(m member) bool { return m.Twin != nil })
}

// peersOf returns the members that a node connects to. The key is also the network identity, and geth keeps one connection
// for each identity, so a copy is connected only to its own side. Honest members connect to each other across the sides.
func (n *network) peersOf(ordinal int) []member {
	own := n.member(ordinal)
	return slices.DeleteFunc(slices.Clone(n.Members), func(other member) bool {
		separated := own != nil && own.Side != other.Side && (own.Twin != nil || other.Twin != nil)
		return other.Ordinal == ordinal || separated
	})
}
