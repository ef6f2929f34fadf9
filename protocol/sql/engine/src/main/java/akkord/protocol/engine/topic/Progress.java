package akkord.protocol.engine.topic;

import akkord.protocol.engine.link.SessionLink;
import akkord.protocol.grpc.v1.SqlProgress;

/** Reports to the client how far a statement's scans are. Any thread. */
final class Progress {

    private final SessionLink link;
    private final boolean findsColumns;
    private long done;
    private long total;

    Progress(SessionLink link, boolean findsColumns) {
        this.link = link;
        this.findsColumns = findsColumns;
    }

    synchronized void expect(long offsets) {
        total += offsets;
    }

    synchronized void done(long offsets) {
        done += offsets;
        link.report(SqlProgress.newBuilder()
                .setOffsetsDone(done)
                .setOffsetsTotal(total)
                .setFindingColumns(findsColumns));
    }
}
