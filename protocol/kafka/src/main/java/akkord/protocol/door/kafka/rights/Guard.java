package akkord.protocol.door.kafka.rights;

import akkord.protocol.security.Operation;

/** Checks one kind of request. */
@FunctionalInterface
interface Guard<Q> {
    /** @throws akkord.protocol.domain.RefusedException to refuse the whole request */
    void check(Inspection inspection, Q request);

    default Guard<Q> and(Guard<? super Q> next) {
        return (inspection, request) -> {
            check(inspection, request);
            next.check(inspection, request);
        };
    }

    /** Checks the parts of a request for the operation that its row names. */
    @FunctionalInterface
    interface OfParts<Q> {
        void check(Inspection inspection, Operation needed, Q request);
    }
}
