package akkord.actors.queue.core;

import java.util.List;

/** The events of a batch of requests, to be persisted atomically, and the effects to run afterwards. */
public record QueueDecision(List<QueueEvent> events, List<QueueEffect> effects) {}
