/**
 * Calls between the journal's nodes over Akka remoting. Requests and responses are bytes, split into pieces that fit a
 * frame. Knows Akka, but not Raft or the journal. {@link akkord.persistence.journal.peer.PeerCalls} is the entry point.
 */
@org.jspecify.annotations.NullMarked
package akkord.persistence.journal.peer;
