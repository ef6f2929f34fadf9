package akkord.actors.transaction.core;

/** A producer, as it signs what it sends. */
public record ProducerIdentity(long id, short epoch) {

    static final ProducerIdentity NOBODY = new ProducerIdentity(-1, (short) -1);

    /** There is one more, in which nobody writes: a producer in this one can still be refused. */
    private static final short LAST_GIVEN = Short.MAX_VALUE - 1;

    /** Whether a producer may go on as this one; else it needs another id. */
    boolean mayBeGiven() {
        return epoch <= LAST_GIVEN;
    }

    /** In whose eyes this one is over. */
    ProducerIdentity successor() {
        if (epoch == Short.MAX_VALUE) throw new IllegalStateException("no epoch comes after " + this);
        return new ProducerIdentity(id, (short) (epoch + 1));
    }

    /** Whether {@code next} can have replaced this identity: with a higher epoch, or with a new id after the last epoch. */
    boolean mayPrecede(ProducerIdentity next) {
        return (id == next.id && epoch < next.epoch) || epoch >= LAST_GIVEN;
    }
}
