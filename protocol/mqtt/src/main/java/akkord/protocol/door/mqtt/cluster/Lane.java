package akkord.protocol.door.mqtt.cluster;

import java.util.function.BooleanSupplier;

/** One sender's writes. After one of them has an unknown outcome the later ones are refused, so that none is stored after a gap. */
public final class Lane {

    final BooleanSupplier mayWrite;
    volatile boolean isBroken;

    Lane() {
        this(() -> true);
    }

    /** @param mayWrite asked just before each write, on any thread */
    public Lane(BooleanSupplier mayWrite) {
        this.mayWrite = mayWrite;
    }
}
