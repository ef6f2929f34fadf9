package akkord.protocol.door.amqp.v10.message;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import org.apache.qpid.protonj2.types.Decimal128;

/** AMQP's decimals, which are IEEE 754's with a binary coefficient. The library only carries their bits. */
final class Decimals {

    private static final int BIAS_128 = 6176;
    private static final int EXPONENT_128_MAX = 12_287;
    private static final int COEFFICIENT_BITS_128 = 113;

    private Decimals() {}

    /**
     * A {@code BigDecimal}, or a {@code Double} for infinity and NaN.
     *
     * @param encoded 4, 8 or 16 bytes
     */
    static Number read(byte[] encoded) {
        BigInteger bits = new BigInteger(1, encoded);
        int sign = encoded.length * Byte.SIZE - 1;
        int exponentBits = encoded.length / 2 + 6;
        int bias = encoded.length == 4 ? 101 : encoded.length == 8 ? 398 : BIAS_128;
        int combination = field(bits, sign - 5, 5).intValue();
        if (combination == 0b11111) return Double.NaN;
        if (combination == 0b11110) return bits.testBit(sign) ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY;
        // After the bits 11 the exponent starts two bits later, and the coefficient has the implicit prefix 100.
        boolean isLarge = combination >> 3 == 0b11;
        int coefficientBits = sign - exponentBits - (isLarge ? 2 : 0);
        BigInteger coefficient = field(bits, 0, coefficientBits);
        if (isLarge) coefficient = coefficient.setBit(coefficientBits + 2);
        int exponent = field(bits, coefficientBits, exponentBits).intValue() - bias;
        return new BigDecimal(bits.testBit(sign) ? coefficient.negate() : coefficient, -exponent);
    }

    /** A {@code Decimal128}, or a {@code Double} if the exponent does not fit. */
    static Object write(BigDecimal value) {
        if (Math.abs((long) value.scale()) > EXPONENT_128_MAX) return value.doubleValue();
        BigDecimal rounded = value.round(MathContext.DECIMAL128);
        long exponent = (long) BIAS_128 - rounded.scale();
        if (exponent < 0 || exponent > EXPONENT_128_MAX) return value.doubleValue();
        BigInteger bits = BigInteger.valueOf(exponent)
                .shiftLeft(COEFFICIENT_BITS_128)
                .or(rounded.unscaledValue().abs());
        long sign = rounded.signum() < 0 ? Long.MIN_VALUE : 0;
        return new Decimal128(bits.shiftRight(Long.SIZE).longValue() | sign, bits.longValue());
    }

    private static BigInteger field(BigInteger bits, int lowest, int count) {
        return bits.shiftRight(lowest).and(BigInteger.ONE.shiftLeft(count).subtract(BigInteger.ONE));
    }
}
