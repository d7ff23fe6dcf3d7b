/** The version of this build, equal to the package version. */
export const version = "0.5.0";
