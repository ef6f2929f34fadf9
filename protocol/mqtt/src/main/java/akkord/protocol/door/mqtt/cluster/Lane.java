package akkord.protocol.door.mqtt.cluster;

/** One sender's writes. After one of them has an unknown outcome the later ones are refused, so that none is stored after a gap. */
public final class Lane {

    volatile boolean isBroken;
}
