/** The modes of new files and directories that hold user data: only the owner has access. */

export const PRIVATE_FILE = 0o600;
export const PRIVATE_DIRECTORY = 0o700;
