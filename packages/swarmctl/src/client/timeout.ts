/** The grpc-timeout header allows at most eight digits. */
export const timeoutMsMax = 99_999_999;
