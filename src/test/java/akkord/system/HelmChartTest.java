package akkord.system;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import akkord.system.kafka.CondaForge;
import akkord.system.kafka.Debian;
import akkord.system.kafka.Ran;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** The chart on Kubernetes' real API server and controllers, with real nodes as its pods. The scenarios are in {@code chart.py}. */
@Tag("faults")
class HelmChartTest {

    private static final int MINUTES_MAX = 15;

    private static Path programs;

    @TempDir
    Path folder;

    @BeforeAll
    static void install() {
        assumeTrue(succeeds("unshare --net --mount --pid --fork true"), "pods need Linux's namespaces, and root");
        Debian.needs("python3-confluent-kafka", "/usr/lib/python3/dist-packages/confluent_kafka/__init__.py");
        Debian.needs("iproute2", "/sbin/ip");
        for (String program : List.of("curl", "kcat", "openssl")) Debian.needs(program, "/usr/bin/" + program);
        programs = CondaForge.installed("kubernetes-1.34", "kubernetes-server=1.34", "etcd=3.4", "kubernetes-helm=4.2");
    }

    @Test
    void claimsGrowAndNodesServeUnderTheirNamesWithTlsAndScram() {
        passes("storage", "customised", "names", "generated", "secured");
    }

    @Test
    @Tag("soak")
    @EnabledIfSystemProperty(named = "akkord.kubernetes.rolling", matches = "true", disabledReason = "takes minutes")
    void anUpgradeBesideEvictionsRefusesNoWrite() {
        passes("rolling", "secured_three");
    }

    private void passes(String... scenarios) {
        Path script = Akkord.home().resolve("src/test/clients/kubernetes/chart.py");
        ProcessBuilder python = new ProcessBuilder("/usr/bin/python3", "-B", script.toString(), folder.toString());
        python.command().addAll(List.of(scenarios));
        python.environment().put("JAVA_HOME", System.getProperty("java.home"));
        python.environment().put("PATH", programs + ":/usr/bin:/bin:/usr/sbin:/sbin");
        Ran.of(python, new byte[0], MINUTES_MAX).succeeded();
    }

    private static boolean succeeds(String command) {
        return Ran.of(new ProcessBuilder("sh", "-c", command)).exitCode() == 0;
    }
}
