// For each line of input, replaces the file "state" in the working directory with that line, through a temporary file.
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

int main(void) {
    int directory = open(".", O_RDONLY);
    char line[64];
    while (fgets(line, sizeof line, stdin) != NULL) {
        int file = open("1.tmp", O_CREAT | O_WRONLY | O_TRUNC, 0600);
        if (write(file, line, strlen(line)) < 0 || fsync(file) || close(file)) return 1;
        if (rename("1.tmp", "./state") || fsync(directory)) return 1;
        puts("done");
        fflush(stdout);
    }
}
