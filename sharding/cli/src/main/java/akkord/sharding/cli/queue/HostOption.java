package akkord.sharding.cli.queue;

import picocli.CommandLine.Option;

/** The option that names a virtual host. */
final class HostOption {

    @Option(names = "--vhost", paramLabel = "NAME", description = "The virtual host (default: /).")
    String name = "/";
}
