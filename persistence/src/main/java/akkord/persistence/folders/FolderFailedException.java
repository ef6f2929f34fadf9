package akkord.persistence.folders;

import java.io.IOException;
import java.nio.file.Path;

/** A whole folder of the node cannot be used; the message is a sentence that names it and says what to do. */
public final class FolderFailedException extends IOException {

    private static final long serialVersionUID = 1L;

    FolderFailedException(Path folder, String why) {
        super("the folder " + folder + " cannot be used (" + why + "): bring it back and restart the node");
    }
}
