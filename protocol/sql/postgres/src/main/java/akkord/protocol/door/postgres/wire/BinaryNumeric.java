package akkord.protocol.door.postgres.wire;

import io.netty.buffer.ByteBuf;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.ArrayDeque;
import java.util.Deque;

/** The binary form of {@code numeric}: digits to the base 10,000, the exponent of the first, a sign, and the decimal scale. */
final class BinaryNumeric {

    private static final BigInteger BASE = BigInteger.valueOf(10_000);
    private static final int BASE_DIGITS = 4;
    private static final int NEGATIVE = 0x4000;
    private static final int NAN = 0xC000;
    private static final int INFINITY = 0xD000;
    private static final int MINUS_INFINITY = 0xF000;

    /** Beyond the range of a double, and so of every type of the engine. Bounds the work for one parameter. */
    private static final int GROUPS_MAX = 100;

    private BinaryNumeric() {}

    static String read(ByteBuf in) {
        int count = in.readUnsignedShort();
        int weight = in.readShort();
        int sign = in.readUnsignedShort();
        int scale = in.readUnsignedShort();
        if (sign == NAN) return "NaN";
        if (sign == INFINITY || sign == MINUS_INFINITY) return sign == INFINITY ? "Infinity" : "-Infinity";
        if (count > GROUPS_MAX || Math.abs(weight) > GROUPS_MAX || scale > BASE_DIGITS * GROUPS_MAX)
            throw new IllegalArgumentException("too many digits");
        BigInteger digits = BigInteger.ZERO;
        for (int i = 0; i < count; i++) digits = digits.multiply(BASE).add(BigInteger.valueOf(in.readUnsignedShort()));
        return new BigDecimal(sign == NEGATIVE ? digits.negate() : digits, BASE_DIGITS * (count - 1 - weight))
                .setScale(scale, RoundingMode.DOWN)
                .toPlainString();
    }

    static ByteBuf write(String text, ByteBuf out) {
        BigDecimal number = new BigDecimal(text);
        int fractionGroups = (number.scale() + BASE_DIGITS - 1) / BASE_DIGITS;
        Deque<Integer> digits = new ArrayDeque<>();
        for (BigInteger rest =
                        number.abs().setScale(fractionGroups * BASE_DIGITS).unscaledValue();
                rest.signum() > 0;
                rest = rest.divide(BASE)) digits.addFirst(rest.mod(BASE).intValue());
        int weight = digits.isEmpty() ? 0 : digits.size() - 1 - fractionGroups;
        while (!digits.isEmpty() && digits.getLast() == 0) digits.removeLast();
        out.writeShort(digits.size())
                .writeShort(weight)
                .writeShort(number.signum() < 0 ? NEGATIVE : 0)
                .writeShort(number.scale());
        digits.forEach(out::writeShort);
        return out;
    }
}
