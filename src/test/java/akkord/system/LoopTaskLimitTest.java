package akkord.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.protocol.net.LoopWatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Execution(ExecutionMode.CONCURRENT)
class LoopTaskLimitTest {

    @Test
    void aTaskAboveTheLimitFailsOneTestWithItsStack(@TempDir Path folder) throws IOException {
        Path report = Files.writeString(folder.resolve("report"), "100\tshort\tShort.run\n60000\tlong\tLong");
        LoopTaskLimit limit = new LoopTaskLimit(report);
        limit.check("while the line is incomplete");

        Files.writeString(report, ".run\n", StandardOpenOption.APPEND);
        assertThatThrownBy(() -> limit.check("next"))
                .hasMessageContainingAll("60000 ms", "at Long.run")
                .hasMessageNotContaining("Short.run");
        limit.check("later");
    }

    @Test
    void nodesInThisJvmAndInOthersReportToTheSameFile() {
        String report = System.getProperty(LoopWatch.REPORT_PROPERTY);
        assertThat(report).isNotNull();
        assertThat(Akkord.command(List.of("start")).environment().get("AKKORD_JVM_OPTS"))
                .contains(LoopWatch.REPORT_PROPERTY + "=" + report);
    }
}
