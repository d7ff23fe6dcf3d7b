/** The version of this build, equal to the package version. */
export const version = "0.6.0";
