// Input that was not valid UTF-8 arrives with a lone surrogate in place of each invalid byte. Such bytes are harmless
// in comments. In a value they are rejected, because guessing an encoding could silently change a password.

export const invalidEncoding = {
  why: "it is not valid UTF-8",
  remedy: "save the file as UTF-8",
} as const;
