/** A request that the conductor rejects. The HTTP status indicates whether the rejection is permanent or temporary. */
export class RequestError extends Error {
  readonly status: 400 | 404 | 409 | 410 | 503;
  constructor(status: RequestError["status"], message: string) {
    super(message);
    this.name = "RequestError";
    this.status = status;
  }
}
