package akkord.protocol.services.fanout.core;

import java.util.ArrayDeque;

/** An inbox's matches of one partition, once the inbox has met a record with predecessors. Never empty. */
final class Backlog {

    final ArrayDeque<Match> matches = new ArrayDeque<>(4);
    long bytes;

    /** How many checks have found the first match waiting for a predecessor that the node has not read. */
    int stuckChecks;

    SharedRecord first() {
        return matches.element().record();
    }

    Match remove() {
        Match match = matches.remove();
        bytes -= match.record().weight();
        stuckChecks = 0;
        return match;
    }
}
