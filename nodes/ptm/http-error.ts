/** An error that is returned to the client with the given HTTP status. */
export class HttpError extends Error {
  readonly status: 400 | 401 | 404 | 409 | 413 | 500 | 502 | 503;

  constructor(status: HttpError["status"], message: string, options?: ErrorOptions) {
    super(message, options);
    this.status = status;
  }
}
