package akkord.sharding.cli.security;

import akkord.protocol.config.PrivateFiles;
import akkord.protocol.config.TextFile;
import akkord.protocol.grpc.v1.ListUsersRequest;
import akkord.protocol.grpc.v1.RemoveUserRequest;
import akkord.protocol.grpc.v1.SecurityMethods;
import akkord.protocol.grpc.v1.SetUserRequest;
import akkord.protocol.grpc.v1.SetUserResponse;
import akkord.protocol.grpc.v1.UserSummary;
import akkord.protocol.security.authentication.Nonces;
import akkord.sharding.cli.CommandFailedException;
import akkord.sharding.cli.output.Table;
import java.io.Console;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code akkord user}. */
@Command(
        name = "user",
        description = "Add, list and remove the users who log in with a password.",
        subcommands = UserGroupCommand.class,
        synopsisSubcommandLabel = "COMMAND")
public final class UserCommand {

    @Command(
            name = "add",
            description =
                    "Add a user, or give one a new password. The password is asked for, or is the first line of standard input.",
            footer = {
                "",
                "Examples:",
                "  akkord user add alice < alice.password",
                "  akkord user add alice --generate-password alice.password --role owner:orders"
            })
    void add(
            @Mixin NodeCall node,
            @Parameters(paramLabel = "USER", description = "The user's name.") String name,
            @Option(
                            names = "--generate-password",
                            paramLabel = "FILE",
                            description =
                                    "Generate the password, and write it to this new file, which only you can read.")
                    @Nullable
                    Path file,
            @Option(
                            names = "--role",
                            paramLabel = "ROLE",
                            description = "Also grant this role, as 'akkord role grant' does; may be repeated.")
                    @Nullable
                    List<String> roles)
            throws InterruptedException, IOException {
        String password = file == null ? newPassword(name) : generatePassword(file);
        try {
            SetUserResponse answer = node.ask(
                    SecurityMethods.SET_USER,
                    SetUserRequest.newBuilder()
                            .setName(name)
                            .setPassword(password)
                            .build());
            node.say(answer, (answer.getExisted() ? "Changed the password of user " : "Added user ") + name + ".");
        } catch (RuntimeException failed) {
            // Without the file, the same command can be run again.
            if (file != null) Files.delete(file);
            throw failed;
        }
        if (roles != null) for (String role : roles) new RoleCommand().grant(node, role, List.of(name));
    }

    @Command(
            name = "list",
            description = "List the users.",
            footer = {"", "Example:", "  akkord user list"})
    void list(@Mixin NodeCall node) throws InterruptedException {
        List<UserSummary> users = node.ask(SecurityMethods.LIST_USERS, ListUsersRequest.getDefaultInstance())
                .getUsersList();
        Table table = new Table("USER", "MECHANISMS");
        users.forEach(user -> table.row(user.getName(), String.join(", ", user.getMechanismsList())));
        node.list(users, table, "There are no users.");
    }

    @Command(
            name = "remove",
            description = "Remove a user with its ACLs, roles, groups, quotas and rules for topic filters.",
            footer = {"", "Example:", "  akkord user remove alice"})
    void remove(@Mixin NodeCall node, @Parameters(paramLabel = "USER", description = "The user's name.") String name)
            throws InterruptedException {
        node.say(
                node.ask(
                        SecurityMethods.REMOVE_USER,
                        RemoveUserRequest.newBuilder().setName(name).build()),
                "Removed user " + name + ".");
    }

    private static String generatePassword(Path file) {
        String password = Nonces.next().substring(0, 32);
        try {
            Files.writeString(PrivateFiles.createFile(file), password + "\n");
            return password;
        } catch (FileAlreadyExistsException present) {
            throw new CommandFailedException(file + " exists already: name a new file for the password.");
        } catch (IOException failed) {
            throw new CommandFailedException("Cannot write the password to " + file + " (" + failed + ").");
        }
    }

    private static String newPassword(String name) throws IOException {
        Console console = System.console();
        if (console == null) {
            return TextFile.firstLine("standard input", System.in)
                    .orElseThrow(
                            () -> new CommandFailedException("Give the password of " + name + " on standard input."));
        }
        char[] typed = console.readPassword("New password of %s: ", name);
        if (typed == null || !Arrays.equals(typed, console.readPassword("Once more: ")))
            throw new CommandFailedException("The two passwords differ.");
        return new String(typed);
    }
}
