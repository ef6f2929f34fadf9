package akkord.actors.group.core.streams;

import akkord.protocol.group.streams.TaskId;
import akkord.protocol.group.streams.Tasks;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/**
 * The deterministic, sticky task assignor. Each task has one active member, and the members' task counts differ by at
 * most one, both for stateful tasks and in total. Within that limit, members keep their tasks and a task goes where its
 * state is. Standby replicas go to other processes, spread by client tags.
 */
public final class TaskAssignor {

    /** The name in descriptions of a group, the same as on Kafka's brokers. */
    public static final String NAME = "sticky";

    private static final class Load {
        final String id;
        final Workload.Worker worker;
        final Instance process;
        final Set<TaskId> active = new HashSet<>();
        final Set<TaskId> standby = new HashSet<>();

        Load(String id, Workload.Worker worker, Instance process) {
            this.id = id;
            this.worker = worker;
            this.process = process;
        }

        int size() {
            return active.size() + standby.size();
        }
    }

    /** A process, whose members share its disk. */
    private static final class Instance {
        final Map<String, String> tags;
        final Set<TaskId> has = new HashSet<>();
        final Map<TaskId, Long> state = new HashMap<>();
        int members;

        Instance(Map<String, String> tags) {
            this.tags = tags;
        }

        /** Ranks this process's state of a task; highest where the task was active, -1 without state. */
        long state(TaskId task) {
            return state.getOrDefault(task, -1L);
        }
    }

    private static final Comparator<Load> LEAST_FIRST = Comparator.<Load>comparingDouble(
                    load -> (double) load.process.has.size() / load.process.members)
            .thenComparingInt(Load::size)
            .thenComparing(load -> load.id);

    private final Workload work;
    private final Map<String, Instance> processes = new HashMap<>();
    private final List<Load> loads = new ArrayList<>();
    private final Map<TaskId, Load> workers = new HashMap<>();

    private TaskAssignor(Workload work) {
        this.work = work;
        work.workers().forEach((id, worker) -> {
            Instance process = processes.computeIfAbsent(worker.process(), first -> new Instance(worker.tags()));
            process.members++;
            worker.state().forEach((task, amount) -> process.state.merge(task, amount, Math::max));
            loads.add(new Load(id, worker, process));
        });
        // current standby and active tasks rank above old state that was found on disk
        for (Load load : loads) load.worker.copies().forEach(task -> load.process.state.put(task, Long.MAX_VALUE - 1));
        for (Load load : loads) load.worker.active().forEach(task -> load.process.state.put(task, Long.MAX_VALUE));
    }

    /** @return the tasks of every member, by member id */
    public static Map<String, Tasks> assign(Workload work) {
        TaskAssignor assignor = new TaskAssignor(work);
        if (!assignor.loads.isEmpty()) assignor.share();
        SortedMap<String, Tasks> shares = new TreeMap<>();
        for (Load load : assignor.loads) shares.put(load.id, Tasks.of(load.active, load.standby, Set.of()));
        return shares;
    }

    private void share() {
        share(work.tasks(true));
        share(work.tasks(false));
        for (int copy = 0; copy < work.rules().standbys(); copy++) copy(work.tasks(true));
    }

    /** Assigns active tasks so that the members' totals, including earlier calls, differ by at most one. */
    private void share(List<TaskId> tasks) {
        int all = tasks.size() + workers.size();
        int least = all / loads.size();
        int[] more = {all % loads.size()};
        for (Load load : loads) if (load.active.size() > least) more[0]--;
        Set<TaskId> open = new HashSet<>(tasks);
        // the members with the most tasks keep the extra ones, which minimizes moves
        loads.stream()
                .sorted(Comparator.<Load>comparingInt(
                                load -> -load.worker.active().size())
                        .thenComparing(load -> load.id))
                .forEach(load -> tasks.stream()
                        .filter(task -> load.worker.active().contains(task) && open.contains(task))
                        // a member preferably gives up tasks whose state another process has
                        .sorted(Comparator.comparingLong(task -> stateElsewhere(task, load.process)))
                        .forEach(task -> {
                            if (!hasRoom(load, least, more[0])) return;
                            if (load.active.size() == least) more[0]--;
                            work(task, load, open);
                        }));
        for (boolean withState : List.of(true, false))
            for (TaskId task : tasks) {
                if (!open.contains(task)) continue;
                ToLongFunction<Load> state = load -> load.process.state(task);
                Load best = loads.stream()
                        .filter(load -> hasRoom(load, least, more[0]))
                        .min(Comparator.comparingLong(state).reversed().thenComparing(LEAST_FIRST))
                        .orElseThrow();
                // tasks without state in any process are placed in the second pass
                if (withState && state.applyAsLong(best) < 0) continue;
                if (best.active.size() == least) more[0]--;
                work(task, best, open);
            }
    }

    private long stateElsewhere(TaskId task, Instance here) {
        return processes.values().stream()
                .filter(process -> process != here)
                .mapToLong(process -> process.state(task))
                .max()
                .orElse(-1);
    }

    private static boolean hasRoom(Load load, int least, int more) {
        return load.active.size() < least || (load.active.size() == least && more > 0);
    }

    private void work(TaskId task, Load load, Set<TaskId> open) {
        open.remove(task);
        load.active.add(task);
        load.process.has.add(task);
        workers.put(task, load);
    }

    /** Adds one standby replica of each task, if there is a process that lacks the task. */
    private void copy(List<TaskId> tasks) {
        int fair = (loads.stream().mapToInt(Load::size).sum() + tasks.size() + loads.size() - 1) / loads.size();
        for (TaskId task : tasks) {
            Comparator<Load> spread = Comparator.comparingInt(load -> sharedTags(load.process, task));
            loads.stream()
                    .filter(load -> !load.process.has.contains(task))
                    .min(spread.thenComparing(load -> load.size() >= fair)
                            .thenComparing(Comparator.<Load>comparingLong(load -> load.process.state(task))
                                    .reversed())
                            .thenComparing(LEAST_FIRST))
                    .ifPresent(load -> {
                        load.standby.add(task);
                        load.process.has.add(task);
                    });
        }
    }

    /**
     * Counts the tag values that the process shares with those that already have the task. A missing tag counts as
     * shared.
     */
    private int sharedTags(Instance process, TaskId task) {
        if (work.rules().spreadBy().isEmpty()) return 0;
        int shared = 0;
        for (Instance other : processes.values())
            if (other.has.contains(task))
                for (String tag : work.rules().spreadBy()) {
                    String value = process.tags.get(tag);
                    if (value == null || Objects.equals(value, other.tags.get(tag))) shared++;
                }
        return shared;
    }
}
