package akkord.persistence.log.producers;

/** An ended transaction whose marker was not yet known to be replicated. */
public record EndedTransaction(long firstOffset, long markerOffset) {}
