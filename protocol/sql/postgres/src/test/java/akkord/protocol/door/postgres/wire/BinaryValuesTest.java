package akkord.protocol.door.postgres.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BinaryValuesTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            bool        | t                        | 01
            int2        | -2                       | fffe
            float8      | 1.5                      | 3ff8000000000000
            numeric     | -12345.670               | 0003 0001 4000 0003 0001 0929 1a2c
            numeric     | 0.00001                  | 0001 fffe 0000 0005 03e8
            text        | é                        | c3a9
            date        | 1999-12-31               | ffffffff
            date        | infinity                 | 7fffffff
            time        | 24:00:00                 | 000000141dd76000
            timestamptz | 2000-01-01 00:00:00.5+00 | 000000000007a120
            int4[]      | {7,NULL}                 | 00000001 00000001 00000017 00000002 00000001 00000004 00000007 ffffffff
            """)
    void aValueConvertsToItsBinaryFormAndBack(String type, String text, String hex) {
        ByteBuf written = Unpooled.buffer();
        BinaryValues.write(type, text, written);
        assertThat(ByteBufUtil.hexDump(written)).isEqualTo(hex.replace(" ", ""));
        assertThat(BinaryValues.read(TypeOids.oid(type), ByteBufUtil.getBytes(written)))
                .isEqualTo(text);
    }

    @ParameterizedTest
    @CsvSource({
        "int4,0001",
        "int2,000001",
        "time,7fffffffffffffff",
        "numeric,00017fff000000000001",
        "int4[],0000000100000000000000177fffffff00000001"
    })
    void aMalformedParameterIsRefused(String type, String hex) {
        assertThatThrownBy(() ->
                        BinaryValues.read(TypeOids.oid(type), HexFormat.of().parseHex(hex)))
                .isInstanceOfSatisfying(SqlFailure.class, failure -> assertThat(failure.state())
                        .isEqualTo(SqlState.INVALID_BINARY_REPRESENTATION));
    }
}
