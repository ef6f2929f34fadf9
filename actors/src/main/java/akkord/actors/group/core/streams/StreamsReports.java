package akkord.actors.group.core.streams;

import akkord.protocol.group.StreamsHeartbeat;
import akkord.protocol.group.streams.TaskId;
import akkord.protocol.group.streams.TaskOffset;
import akkord.protocol.group.streams.Tasks;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The tasks and task offsets that members have reported. Not persisted: a new coordinator requests them again. */
final class StreamsReports {

    private static final class Report {
        /** Null if the member has not reported since its last assignment. */
        private @Nullable Tasks runs;

        private boolean told;
        private List<TaskOffset> offsets = List.of();
        private List<TaskOffset> endOffsets = List.of();
    }

    private final Map<String, Report> reports = new HashMap<>();

    /** Records a heartbeat. Its tasks count only if the member has received its current assignment. */
    void heard(StreamsMember member, StreamsHeartbeat beat) {
        boolean joins = beat.memberEpoch() == StreamsHeartbeat.JOINS;
        boolean knows = joins || beat.heardRevision() >= member.toldIn();
        Tasks owned = joins ? Tasks.NONE : beat.owned();
        if (beat.offsets() == null && beat.endOffsets() == null && (owned == null || !knows)) return;
        Report report = reports.computeIfAbsent(member.id(), first -> new Report());
        if (owned != null && knows) report.runs = owned;
        report.offsets = Objects.requireNonNullElse(beat.offsets(), report.offsets);
        report.endOffsets = Objects.requireNonNullElse(beat.endOffsets(), report.endOffsets);
    }

    /** The member was sent a new assignment, which it has yet to confirm. */
    void told(String id) {
        Report report = reports.computeIfAbsent(id, first -> new Report());
        report.runs = null;
        report.told = true;
    }

    /** Whether the member has reported exactly its assigned tasks. */
    boolean runsAssignment(StreamsMember member) {
        Report report = reports.get(member.id());
        return report != null && member.assigned().equals(report.runs);
    }

    /** Whether this coordinator has neither sent the member an assignment nor received its report. */
    boolean isUnknown(String id) {
        Report report = reports.get(id);
        return report == null || (report.runs == null && !report.told);
    }

    void forget(String id) {
        reports.remove(id);
    }

    void clear() {
        reports.clear();
    }

    List<TaskOffset> offsets(String id) {
        Report report = reports.get(id);
        return report == null ? List.of() : report.offsets;
    }

    List<TaskOffset> endOffsets(String id) {
        Report report = reports.get(id);
        return report == null ? List.of() : report.endOffsets;
    }

    /** The offset of each task's state on the member's disk. */
    Map<TaskId, Long> state(String id) {
        Map<TaskId, Long> state = new HashMap<>();
        offsets(id).forEach(each -> state.put(each.task(), each.offset()));
        return state;
    }
}
