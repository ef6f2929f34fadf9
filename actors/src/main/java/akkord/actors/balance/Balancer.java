package akkord.actors.balance;

import akkord.protocol.balance.BalanceMessage.Loads;
import akkord.protocol.balance.BalanceSettings;
import akkord.protocol.balance.BalanceStatus;
import akkord.protocol.controller.ControllerCommand.PartitionMove;
import akkord.protocol.controller.ControllerCommand.PartitionsMoved;
import akkord.protocol.metadata.MetadataImage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Decides when to plan, and starts the first moves of each plan. Plans are not stored: running moves are in the image,
 * so the next controller's balancer continues them.
 */
public final class Balancer {
    private final BalanceLimits limits;
    private final NodeHistory nodes;
    private final PlanRules rules;
    private final LoadHistory loads;
    private final MoveHistory history;
    private final BalanceEvents events;

    private List<Move> proposed = List.of();
    private @Nullable PlanTrigger planned;
    private long nextPlanMillis;
    private long awaitedVersion;
    private boolean requested;
    private boolean busy;

    /**
     * A change in any of these triggers a new plan.
     *
     * @param version of the image while moves are running, otherwise 0
     */
    private record PlanTrigger(
            BalanceSettings settings,
            Set<Integer> registered,
            Set<Integer> overdue,
            long nodesChangedMillis,
            boolean evensOut,
            long version) {}

    /** Takes the lines for the cluster's log. */
    public interface ClusterLog {
        void tell(String kind, String message, Map<String, String> details);
    }

    public Balancer(BalanceLimits limits, NodeHistory nodes, ClusterLog clusterLog) {
        this(limits, nodes, clusterLog, PlanRules.STANDARD);
    }

    Balancer(BalanceLimits limits, NodeHistory nodes, ClusterLog clusterLog, PlanRules rules) {
        this.limits = limits;
        this.nodes = nodes;
        this.rules = rules;
        this.loads = new LoadHistory(limits.trafficWindowMillis());
        this.history = new MoveHistory(limits);
        this.events = new BalanceEvents(clusterLog);
    }

    public void onLoads(Loads reported, long nowMillis) {
        loads.add(reported);
        history.add(reported, nowMillis);
    }

    public boolean hasLoadsOf(int node) {
        return loads.hasReported(node);
    }

    /** Requests one rebalancing now. */
    public void start() {
        requested = true;
        nextPlanMillis = 0;
        history.liftBans();
    }

    /**
     * Returns the moves to request from the controller. After returning any, it returns none until {@link #onAnswer} is
     * called.
     */
    public List<PartitionMove> step(MetadataImage image, BalanceSettings settings, long nowMillis) {
        if (!proposed.isEmpty() || image.version() < awaitedVersion) return List.of();
        Survey survey = survey(image, settings, List.of(), nowMillis);
        boolean evensOut = waitsFor(survey, nowMillis).isEmpty();
        PlanTrigger trigger = new PlanTrigger(
                settings,
                Set.copyOf(image.nodes().keySet()),
                survey.overdue(),
                nodes.changedMillis(),
                evensOut,
                busy ? image.version() : 0);
        if (trigger.equals(planned) && nowMillis < nextPlanMillis) return List.of();
        if (planned != null && planned.nodesChangedMillis() != nodes.changedMillis()) history.liftBans();
        planned = trigger;
        nextPlanMillis = nowMillis + limits.measureMillis();
        loads.retain(image);
        history.update(image, settings.paused(), nowMillis);
        events.surveyed(survey);
        if (!settings.paused()) proposed = plan(survey, evensOut);
        return proposed.stream().map(Move::command).toList();
    }

    private List<Move> plan(Survey survey, boolean evensOut) {
        Plan plan = new Plan(survey, new MoveSlots(survey));
        Planner planner = new Planner(plan);
        planner.evacuate();
        planner.addReplicas();
        boolean yields = isOperatorAtWork(plan);
        if (evensOut && !yields) planner.evenOut();
        boolean moving = !plan.moves().isEmpty() || plan.partitions.stream().anyMatch(one -> one.image.balancing());
        busy = moving || yields;
        if (evensOut && !yields && plan.moves().isEmpty() && !history.isCopying()) requested = false;
        events.planned(plan, moving);
        return plan.moves();
    }

    /** @param answer null if there was no response; the image then shows which moves were made */
    public void onAnswer(@Nullable PartitionsMoved answer) {
        if (answer != null) {
            awaitedVersion = answer.version();
            for (int index = 0; index < proposed.size(); index++) {
                if (!answer.made().get(index)) continue;
                history.made(proposed.get(index));
                events.made(proposed.get(index));
            }
        }
        proposed = List.of();
        nextPlanMillis = 0;
    }

    /**
     * Describes the whole plan, even if it cannot start yet.
     *
     * @param drained further nodes to treat as drained
     */
    public BalanceStatus describe(
            MetadataImage image, BalanceSettings settings, List<Integer> drained, long nowMillis) {
        Survey survey = survey(image, settings, drained, nowMillis);
        AtomicInteger count = new AtomicInteger();
        Plan plan = new Plan(survey, move -> count.incrementAndGet() <= limits.plannedMovesMax());
        Planner planner = new Planner(plan);
        planner.evacuate();
        planner.addReplicas();
        if (survey.awaited().isEmpty()) planner.evenOut();
        String otherwise = isOperatorAtWork(plan) ? "an operator's reassignment is under way" : "";
        return new PlanSummary(plan).status(waitsFor(survey, nowMillis).orElse(otherwise));
    }

    private Survey survey(MetadataImage image, BalanceSettings settings, List<Integer> alsoDrained, long nowMillis) {
        Set<Integer> drained = new TreeSet<>(settings.drained());
        drained.addAll(alsoDrained);
        return new Survey(
                image,
                settings,
                limits,
                drained,
                nodes.awayFor(settings.replaceAfterMillis(), nowMillis),
                loads,
                history,
                rules);
    }

    private static boolean isOperatorAtWork(Plan plan) {
        return plan.partitions.stream().anyMatch(PlannedPartition::isMovedByOperator);
    }

    /** The reason why balancing cannot run now, if any. */
    private Optional<String> waitsFor(Survey survey, long nowMillis) {
        BalanceSettings settings = survey.settings();
        if (settings.paused()) return Optional.of("the balancer is paused");
        if (!settings.enabled() && !requested) return Optional.of("balance.enable is false");
        List<Integer> awaited = survey.awaited();
        if (!awaited.isEmpty()) return Optional.of("node " + awaited.get(0) + " is away and may come back");
        long leftMillis = settings.delayMillis() - (nowMillis - nodes.changedMillis());
        if (leftMillis > 0 && !requested)
            return Optional.of("the nodes have changed lately, and " + (leftMillis / 1000 + 1)
                    + " s of balance.delay.ms are left");
        return survey.receivers().stream()
                .filter(node -> !loads.hasReported(node))
                .findFirst()
                .map(node -> "node " + node + " has not reported its load yet");
    }
}
