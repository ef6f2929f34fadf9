package akkord.actors.transaction.core;

/** The producer id and epoch that a producer sends with its requests. */
public record ProducerIdentity(long id, short epoch) {

    static final ProducerIdentity NOBODY = new ProducerIdentity(-1, (short) -1);

    /** The highest epoch given to a producer. The one above is reserved for fencing it. */
    private static final short LAST_GIVEN = Short.MAX_VALUE - 1;

    /** Whether a producer may use this epoch; otherwise it needs a new id. */
    boolean mayBeGiven() {
        return epoch <= LAST_GIVEN;
    }

    /** The next epoch, which fences this one. */
    ProducerIdentity successor() {
        if (epoch == Short.MAX_VALUE) throw new IllegalStateException("no epoch comes after " + this);
        return new ProducerIdentity(id, (short) (epoch + 1));
    }

    /** Whether {@code next} can have replaced this identity: with a higher epoch, or with a new id after the last epoch. */
    boolean mayPrecede(ProducerIdentity next) {
        return (id == next.id && epoch < next.epoch) || epoch >= LAST_GIVEN;
    }
}
