package akkord.system.mutation;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.protocol.door.postgres.wire.BinaryValues;
import akkord.protocol.door.postgres.wire.Formats;
import akkord.protocol.door.postgres.wire.Request;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlType;
import java.lang.reflect.Method;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.platform.commons.support.ReflectionSupport;

@Execution(ExecutionMode.CONCURRENT)
class PostgresMutationTest {

    /** Each input is a name, the formats, a type and a value, as they stand in the messages Parse and Bind. */
    @Test
    void fieldsOfMessagesAndBinaryParameters() throws Exception {
        List<byte[]> messages = List.of(
                parameter(SqlType.NUMERIC.oid(), "0002 0000 4000 0002 000c 0d48"),
                parameter(SqlType.DATE.oid(), "00002000"),
                parameter(SqlType.TIME.oid(), "0000000100000000"),
                parameter(SqlType.TIMESTAMPTZ.oid(), "0002000000000000"),
                parameter(SqlType.INTERVAL.oid(), "0000000000000001 00000002 00000003"),
                parameter(
                        SqlType.TEXT.arrayOid(),
                        "00000001 00000001 00000019 00000002 00000001 00000002 c3a4 ffffffff"));
        Mutator.check(messages, SqlFailure.class, input -> {
            Request request = new Request('B', input);
            request.string();
            Formats.read(request);
            int oid = request.int32();
            byte[] value = request.value();
            if (value != null) BinaryValues.read(oid, value);
        });
    }

    @Test
    void anArrayOfShortNumbersWithHundredsOfZerosEachIsRefused() {
        byte[] array = Mutator.hex("00000001 00000000 000006a4 00002000 00000001"
                        + "0000000a 0001 0064 0000 0190 0001".repeat(0x2000))
                .get(0);
        assertThatThrownBy(() -> BinaryValues.read(SqlType.NUMERIC.arrayOid(), array))
                .isInstanceOf(SqlFailure.class)
                .hasMessageContaining("as text");
    }

    @Test
    void commandsOfASession() throws Exception {
        // not public, because only the door uses it
        Method parse = Class.forName("akkord.protocol.door.postgres.session.CommandParser")
                .getDeclaredMethod("parse", String.class, int.class);
        Mutator.checkText(
                List.of(
                        "begin isolation level read committed",
                        "set session time zone 'UTC'",
                        "set search_path to a, b",
                        "show all",
                        "declare c no scroll cursor with hold for select 1",
                        "fetch forward 10 from c",
                        "deallocate all",
                        "rollback to savepoint s",
                        "copy (select 1) to stdout with (format csv, header true, delimiter ';')"),
                SqlFailure.class,
                text -> ReflectionSupport.invokeMethod(parse, null, text, 0));
    }

    private static byte[] parameter(int oid, String value) {
        return Mutator.hex("6100 0001 0001 %08x %08x"
                                .formatted(oid, value.replace(" ", "").length() / 2)
                        + value)
                .get(0);
    }
}
