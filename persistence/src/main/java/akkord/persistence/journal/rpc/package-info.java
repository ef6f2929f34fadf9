/**
 * Ratis' calls between the voters, carried by {@link akkord.persistence.journal.peer.PeerCalls}, and the numbers of all kinds of
 * calls. Knows Ratis; not the journal's state.
 */
@NullMarked
package akkord.persistence.journal.rpc;

import org.jspecify.annotations.NullMarked;
